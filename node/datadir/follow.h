/* A recovery in which several survivors keep their state, so that none needs a snapshot: `recover
 * --lead` and `recover --follow`.
 *
 * 1. The lead is the survivor with the best log. It writes its own new log, and then the end of
 *    that log a second time, as the "lead log". The lead log reaches back far enough to meet the
 *    logs of the other survivors.
 * 2. Each follower gets a copy of the lead log, and joins it to its own entries.
 * 3. The follower replays the joined log in a trial, and goes on only if it reaches the lead's
 *    chain head. That proves that both nodes will have the same records.
 *
 * All these nodes are voters, and their logs end with the same entry. So the new generation serves
 * only once the lead and those that have followed are a majority.
 *
 * The process must have only one thread (trial.h). Functions return 0, or -1 with the fault. */
#ifndef FLORIN_FOLLOW_H
#define FLORIN_FOLLOW_H

#include "node/datadir/recover.h"
#include "node/datadir/survivor.h"

/* Makes the lead's new log on `own` and the lead log on `shared`. Both must be empty. `seed` is
 * what `s` would begin with if it recovered alone; o->others become its fellow voters. */
[[nodiscard]] int follow_lead(struct survivor *s, const struct recover_options *o, struct seed seed,
                              struct disk *own, struct disk *shared, struct fault *fault);

/* Makes a follower's new log on the empty `own`. After a failure, that log must not be used. */
[[nodiscard]] int follow_join(struct survivor *s, struct disk *own, struct disk *shared,
                              struct fault *fault);

#endif
