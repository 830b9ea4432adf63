/* What ledger verification needs from the audit log. */
#ifndef FLORIN_CTL_AUDIT_H
#define FLORIN_CTL_AUDIT_H

#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/verify/ledger_verify.h"

/* Call before ledger_verifier_add. If `r` steps back in time, verifies the audit events that it
 * anchors and tells the verifier of a clock reset among them. Returns an exit code. */
int ctl_audit_find_reset(struct ctl *ctl, struct ledger_verifier *v, const struct record *r,
                         struct fault *fault);

#endif
