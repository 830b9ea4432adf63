/* Applies the entries of a log that follow a machine's, up to `last_index`, in a child process.
 *
 * Changes nothing. One thread; the process must have no other, because it forks. Both functions
 * return 0, or -1 with the fault. */
#ifndef FLORIN_TRIAL_H
#define FLORIN_TRIAL_H

#include "node/datadir/skip.h"
#include "statemachine/types/shard/shard.h"

/* More than an encoded struct shard_state can take. */
enum { TRIAL_SHARDS_BYTES = (SHARDS_MAX + 1) * (SHARD_ENDPOINTS_MAX + 2) * (SHARD_URL_MAX + 8) };

/* As far as the log can be applied. */
struct trial_findings {
    struct divergence divergence; /* from the leader's chain */
    unsigned feature_level;       /* 0 if no entry was applied */
    uint64_t clock_ms;            /* ledger time at the last entry that was applied */
    bool applies;                 /* to its end, with this chain head: */
    uint8_t head[MACHINE_CHECK_BYTES];
    size_t shards_len; /* of the struct shard_state at that end; 0 at feature level 1 */
    uint8_t shards[TRIAL_SHARDS_BYTES];
};

int trial_examine(struct machine *machine, struct log *log, uint64_t last_index,
                  struct trial_findings *found, struct fault *fault);

/* Prints each command that is skipped. It fails unless exactly these commands stop a node: any
 * other may have been acknowledged. Does nothing without skipped commands. */
int trial_prove_skips(const struct skips *skips, struct machine *machine, struct log *log,
                      uint64_t last_index, struct fault *fault);

#endif
