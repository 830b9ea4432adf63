/* What ledger verification needs from the audit log. */
#ifndef FLORIN_CTL_AUDIT_H
#define FLORIN_CTL_AUDIT_H

#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/verify/ledger_verify.h"

/* Call this before ledger_verifier_add. A record may be dated before its predecessor after a reset
 * of the ledger's clock. If `r` is such a record, the function verifies the audit events that `r`
 * anchors, and tells the verifier of a clock reset among them. Returns an exit code. */
[[nodiscard]] int ctl_audit_find_reset(struct ctl *ctl, struct ledger_verifier *v,
                                       const struct record *r, struct fault *fault);

#endif
