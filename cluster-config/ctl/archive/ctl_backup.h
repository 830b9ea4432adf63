/* The parts of `backup` and `verify` that an archive uses too. */
#ifndef FLORIN_CTL_BACKUP_H
#define FLORIN_CTL_BACKUP_H

#include "cluster-config/ctl/cli/command.h"
#include "statemachine/backup.h"

/* Downloads a backup from the first endpoint that can serve one, and checks its digest. Returns
 * CTL_OK, or another exit code with the fault. */
int ctl_backup_fetch(struct ctl *ctl, const struct ctl_partial *partial, struct backup_seal *seal,
                     struct fault *fault);

/* Verifies a whole state, and adds its position and totals to the object `found`. 0 or -1. */
int ctl_audit_state(struct machine *m, const struct backup_seal *seal, json_t *found,
                    struct fault *fault);

/* Prints such an object. If it has `breaks`, prints `what` and that as an error instead, and
 * returns CTL_REFUSED. */
int ctl_show_verified(struct ctl *ctl, const json_t *o, const char *what);

#endif
