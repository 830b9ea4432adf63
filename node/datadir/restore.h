/* A new cluster from a backup, made where its nodes will run: offline.
 *
 * Guarantees: nothing is made of a backup that is damaged or, without verify_later, whose ledger
 * does not verify; no data folder that holds anything is touched; the new cluster's id ends with
 * "restored-" and the beginning of the backup's digest, so that its nodes never talk with those of
 * the old cluster, nor with one that was made of another backup, or empty, by mistake. A node's log
 * is put in place last: one whose making was cut short does not start.
 *
 * All nodes must be restored from the same backup with the same `member` lines; then they are one
 * cluster that stands where the backup was taken: every key, id and balance holds, and an id that
 * was decided before is answered as it was. It starts closed, so that lost transactions can be
 * resent before players return. */
#ifndef FLORIN_RESTORE_H
#define FLORIN_RESTORE_H

#include "cluster-config/archive/point.h"
#include "cluster-config/config/config.h"

struct disk;

struct restore_options {
    uint64_t
        generation;    /* of a plan, whose nodes keep their cluster_id (restore_planned.h); or 0 */
    bool drill;        /* a practice copy, which calls no other cluster */
    bool verified;     /* the plan has verified these books */
    bool verify_later; /* otherwise, leave that to the running node */
};

/* `configs` are of the `n` nodes to make: usually one, or all those of this machine. Each function
 * returns 0, or -1 with the fault. */

/* Verifies a state that is to be restored or recovered, and prints its warning, if it has one. */
int node_restore_audit(struct machine *m, struct fault *fault);

/* The folder of a data directory in which a restore prepares its files. */
#define RESTORE_STAGE "restoring"

/* Puts the point's files in that folder, checks a backup's digest on the way and opens it, and
 * verifies the books as the options say. An archive's point gives up its files to the last node. */
int node_restore_stage(struct point *point, const struct florin_config *configs, size_t n,
                       const struct restore_options *options, struct fault *fault);

/* Makes the nodes from what was staged, and names each directory on stdout. */
int node_restore_place(const struct point *point, const struct florin_config *configs, size_t n,
                       const struct restore_options *options, struct fault *fault);

/* Call these around both steps. The claim makes the data directory and locks it against other
 * restores. Each removes RESTORE_STAGE, which a killed restore leaves behind. */
int node_restore_claim(const struct florin_config *config, struct disk *lock, struct fault *fault);
void node_restore_release(const struct florin_config *config, struct disk *lock);

/* All four, for a new cluster_id, after checking that these nodes can be made from the point. */
int node_restore_point(struct point *point, const struct florin_config *configs, size_t n,
                       const struct restore_options *options, struct fault *fault);

/* The same for a backup file. */
int node_restore(const char *backup, const struct florin_config *configs, size_t n,
                 const struct restore_options *options, struct fault *fault);

#endif
