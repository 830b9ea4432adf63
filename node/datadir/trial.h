/* A trial replays a log on top of a state, to learn what a start of the node would do: whether the
 * log applies, to which chain head it leads, and which command stops it.
 *
 * The trial applies the entries after the machine's last one, up to `last_index`, in a child
 * process. A command that crashes or hangs thus ends only the child, and neither the caller's
 * machine nor the data on disk changes.
 *
 * The process must have only one thread, because the trial forks. Both functions return 0, or -1
 * with the fault. */
#ifndef FLORIN_TRIAL_H
#define FLORIN_TRIAL_H

#include "node/datadir/skip.h"
#include "statemachine/types/shard/shard.h"

/* More than an encoded struct shard_state can take. */
constexpr int TRIAL_SHARDS_BYTES =
    (SHARDS_MAX + 1) * (SHARD_ENDPOINTS_MAX + 2) * (SHARD_URL_MAX + 8);

/* What a trial has found, as far as the log could be applied. */
struct trial_findings {
    struct divergence divergence; /* from the leader's chain */
    unsigned feature_level;       /* 0 if no entry was applied */
    uint64_t clock_ms;            /* ledger time at the last entry that was applied */
    bool applies; /* the whole log applies; `head` is then the chain head at its end */
    uint8_t head[MACHINE_CHECK_BYTES];
    size_t shards_len; /* of the struct shard_state at that end; 0 at feature level 1 */
    uint8_t shards[TRIAL_SHARDS_BYTES];
};

/* A log that does not apply is a finding, and not a failure. Damage that the replay finds in the
 * store is a failure. */
[[nodiscard]] int trial_examine(struct machine *machine, struct log *log, uint64_t last_index,
                                struct trial_findings *found, struct fault *fault);

/* Proves that the skipped commands are exactly those that stop this node, and prints each. Any
 * other command may have been acknowledged, and so must not be skipped. Does nothing if no command
 * is skipped. */
[[nodiscard]] int trial_prove_skips(const struct skips *skips, struct machine *machine,
                                    struct log *log, uint64_t last_index, struct fault *fault);

#endif
