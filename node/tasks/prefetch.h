/* Has what commands will need read from the disk while they are on their way through the log.
 *
 * A bet needs three or four pages of the state, each somewhere else. When these are not in memory
 * (the state is larger than it, the node has just started, the system wanted the memory back), the
 * loop would wait for the disk once for each of them, and serve nobody meanwhile. A disk reads many
 * at once: so threads look up what a command names as soon as it has come into the log, and the
 * loop finds it in memory when the command is committed.
 *
 * Guarantees: nothing that is decided depends on it. While the loop has not waited for the disk it
 * costs next to nothing. */
#ifndef FLORIN_PREFETCH_H
#define FLORIN_PREFETCH_H

#include "statemachine/machine.h"

struct prefetch;

/* Loop thread, all of them. `waits` says how often the calling thread has waited for a page of a
 * file so far; NULL: as the system counts it. A thread calls `wake` when a fetch that the loop
 * waits for may have ended. */
struct prefetch *prefetch_new(long (*waits)(void), void (*wake)(void *context), void *context);
void prefetch_free(struct prefetch *p); /* closed */

/* From now on this machine's commands are told; until close, which is to come before the machine is
 * closed. */
void prefetch_open(struct prefetch *p, const struct machine *machine);
void prefetch_close(struct prefetch *p);
/* The machine's durable state is a newer one. */
void prefetch_renew(struct prefetch *p);

/* Whether the loop has waited for the disk of late: else there is nothing to tell. */
bool prefetch_wanted(struct prefetch *p);
/* This command has come into the log, in the entry at `index`. */
void prefetch_tell(struct prefetch *p, uint64_t index, struct slice command);
/* 0 if the entry at `index` may be applied: its fetches have ended, or have had their time. Else
 * the monotonic time at which they will have had it. */
uint64_t prefetch_wait_until_us(struct prefetch *p, uint64_t index, uint64_t now_us);

#endif
