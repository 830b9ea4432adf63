/* A new cluster from a backup, made where its nodes will run: offline.
 *
 * Guarantees: nothing is made of a backup that is damaged or whose ledger does not verify; no data
 * folder that holds anything is touched; the new cluster's id ends with "restored-" and the
 * beginning of the backup's digest, so that its nodes never talk with those of the old cluster, nor
 * with one that was made of another backup, or empty, by mistake. A node's log is put in place
 * last: one whose making was cut short does not start.
 *
 * All nodes must be restored from the same backup with the same `member` lines; then they are one
 * cluster that stands where the backup was taken: every key, id and balance holds, and an id that
 * was decided before is answered as it was. */
#ifndef FLORIN_RESTORE_H
#define FLORIN_RESTORE_H

#include "cluster-config/config/config.h"
#include "statemachine/backup.h"

struct restore_options {
    uint64_t
        generation; /* of a plan, whose nodes keep their cluster_id (restore_planned.h); or 0 */
    bool closed;    /* start closed, until `florinctl cluster open` */
    bool drill;     /* a practice copy, which calls no other cluster */
};

/* `configs` are of the `n` nodes to make: usually one, or all those of this machine. Each function
 * returns 0, or -1 with the fault. */

/* Verifies a state that is to be restored or recovered, and prints its warning, if it has one. */
int node_restore_audit(struct machine *m, struct fault *fault);

/* Checks that these nodes can be made from the sealed state. Changes nothing. */
int node_restore_check(const struct backup_seal *seal, const struct florin_config *configs,
                       size_t n, struct fault *fault);

/* Runs node_restore_check unless there is a plan, then makes the data directories from a state that
 * the caller has verified: the first seal->state_bytes of the LMDB file `path`, which `m` has open.
 * Names each directory on stdout. */
int node_restore_state(const char *path, const struct backup_seal *seal, const struct machine *m,
                       const struct florin_config *configs, size_t n,
                       const struct restore_options *options, struct fault *fault);

/* Verifies the backup file, then runs node_restore_state. */
int node_restore(const char *backup, const struct florin_config *configs, size_t n,
                 const struct restore_options *options, struct fault *fault);

#endif
