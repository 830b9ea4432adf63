/* Which of the runs that wait may have a key: so that a look-up need not search them all.
 *
 * Guarantees: a run is only left out when all its keys are known and this is none of them. What is
 * known of a run counts for the reader who sees this run: a commit that came to nothing, or one
 * that the reader does not see yet, changes nothing.
 *
 * How: for each hash of a key, the slots of the runs that have one of this hash. Whoever commits
 * gathers the hashes of a new run, and the reader takes them over when it moves on. */
#ifndef FLORIN_STORE_HINTS_H
#define FLORIN_STORE_HINTS_H

#include <stddef.h>
#include <stdint.h>

#include "statemachine/store/store.h"

enum { HINTS_SLOTS = 16 };

struct store_hints;

struct store_hints *store_hints_new(void);
void store_hints_free(struct store_hints *h); /* NULL is fine */

/* Checkpointer thread: the run of this number, which is being written to this slot, has these keys.
 * Then: it is durable, or not. */
void store_hints_write(struct store_hints *h, unsigned slot, uint64_t number,
                       const struct store_write *writes, size_t n);
void store_hints_written(struct store_hints *h, bool durable);

/* Loop thread: from now on the reader sees these runs, by slot (0: none). */
void store_hints_renew(struct store_hints *h, const uint64_t numbers[static HINTS_SLOTS]);
/* The slots that need not be searched for this key, a bit for each. Loop thread; or any, to whom it
 * does not matter that these are some other moment's. */
uint32_t store_hints_without(const struct store_hints *h, struct slice key);

#endif
