/* A recovery in which several survivors keep their state: `recover --lead` and `recover --follow`.
 *
 * The lead, which has the best log, writes the end of its new log a second time: the lead log. It
 * begins where the shortest log of the others ends. Each follower joins it to its own entries, and
 * proves in a trial that it reaches the lead's chain head. All are voters and their logs end alike,
 * so the generation serves only once a majority has followed.
 *
 * One thread, as for trial.h. Functions return 0, or -1 with the fault. */
#ifndef FLORIN_FOLLOW_H
#define FLORIN_FOLLOW_H

#include "node/datadir/recover.h"
#include "node/datadir/survivor.h"

/* Makes the lead's new log on `own` and the lead log on `shared`, which are both empty. `seed` is
 * what `s` would begin with alone; o->others become its fellow voters. */
int follow_lead(struct survivor *s, const struct recover_options *o, struct seed seed,
                struct disk *own, struct disk *shared, struct fault *fault);

/* Makes a follower's new log on the empty `own`. After a failure, that log must not be used. */
int follow_join(struct survivor *s, struct disk *own, struct disk *shared, struct fault *fault);

#endif
