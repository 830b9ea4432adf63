/* The log of a cluster that begins with a state: what restore and recover have in common.
 *
 * The log it makes says: everything up to some entry is in the state beside it (a snapshot), and
 * these are the cluster's members. Entries that an older log holds behind that state may follow. */
#ifndef FLORIN_SEED_H
#define FLORIN_SEED_H

#include "consensus/raft/configuration.h"
#include "consensus/log/log.h"
#include "node/datadir/skip.h"
#include "statemachine/machine.h"
#include "statemachine/types/reopening/restoration.h"

struct seed {
    struct log_identity identity;
    uint64_t generation; /* 0 under a new cluster_id */
    const struct configuration_member *members;
    size_t n_members;
    uint64_t index; /* of the state; 0: an empty one */
    uint64_t term;  /* that its last entry is taken to have; at least 1 */
    uint8_t head[MACHINE_CHECK_BYTES];
    uint64_t vote_term; /* the cluster's elections begin above this */
    /* Its entries behind `index` are taken over, in order and with their terms, but for changes of
     * the members, whose places are taken by barriers. Or NULL. */
    struct log *old;
    /* Or NULL. Another seed's log, which gives the members and replaces `old` from its start. */
    struct log *lead;
    const struct skips *skips; /* commands of those entries that are left out; or NULL */
    /* Kept beside the log (restored.h). If the state's feature level or an upgrade among the old
     * entries allows it, the log also ends with it, as a COMMAND_RESTORE. */
    struct restoration restoration;
    unsigned feature_level;
};

/* Makes the log in `folder` or on `disk`, which is new and empty. 0, or -1 with the fault. */
int seed_log(const struct seed *seed, const char *folder, struct fault *fault);
int seed_write(const struct seed *seed, struct disk *disk, struct fault *fault);

/* Whether a seed's log that no node has used still ends with its COMMAND_RESTORE. */
bool seed_is_whole(struct log *log);

#endif
