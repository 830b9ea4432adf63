/* Fetches and verifies backups, for `backup`, `verify` and `archive`. */
#ifndef FLORIN_CTL_BACKUP_H
#define FLORIN_CTL_BACKUP_H

#include "cluster-config/ctl/cli/command.h"
#include "statemachine/backup.h"

/* Is asked during a download whether it may go on, after `done` of about `estimate` bytes. The
 * estimate may be too low, or 0. */
struct backup_room {
    bool (*fits)(void *context, uint64_t done, uint64_t estimate);
    void *context;
};

/* Downloads a backup from the first endpoint that can serve one, and checks its digest. `room` may
 * be NULL. Returns CTL_OK, or another exit code with the fault. */
[[nodiscard]] int ctl_backup_fetch(struct ctl *ctl, const struct ctl_partial *partial,
                                   const struct backup_room *room, struct backup_seal *seal,
                                   struct fault *fault);

/* A new object with the backup's origin, position and digest. */
json_t *ctl_backup_describe(const struct backup_seal *seal);

/* Verifies a whole state, and adds its position and totals to the object `found`. 0 or -1. */
[[nodiscard]] int ctl_audit_state(struct machine *m, const struct backup_seal *seal, json_t *found,
                                  struct fault *fault);

/* Like ctl_audit_state, for a backup file. The file's state is opened only if its digest is
 * right. */
[[nodiscard]] int ctl_audit_file(const char *file, json_t *found, struct fault *fault);

/* Prints the result `o` of a verification. If `o` has the member `breaks`, prints an error that
 * consists of `what` and that member, and returns CTL_REFUSED. */
[[nodiscard]] int ctl_show_verified(struct ctl *ctl, const json_t *o, const char *what);

#endif
