/* The differences that the merge of a duplicate player lists, and staff's decisions about them.
 *
 * A difference is an item of the stray that the merge leaves to staff, for example because the
 * owner has another outcome for it (merge.c). The response names each difference by an `entry`,
 * which is the start of the item's digest. The digest is the same in every pass, so staff can send
 * their decisions with a later request.
 *
 * All functions are pure, and run on any thread. Slices borrow from the request. */
#ifndef FLORIN_SHARDS_DIFFERENCE_H
#define FLORIN_SHARDS_DIFFERENCE_H

#include "api/request/fields.h"
#include "api/v1/render.h"
#include "statemachine/types/shard/merge.h"

enum { DIFFERENCE_ENTRY_BYTES = 6 }; /* an `entry` has this many bytes of the digest */

struct difference {
    const struct merge_item *item;
    const struct record *record; /* only if the item is a MERGE_RECORD */
    char entry[2 * DIFFERENCE_ENTRY_BYTES + 1];
    bool is_refused; /* the owner has not accepted the request's decision */
};

struct difference difference_of(const struct merge_item *item, const struct record *record);

/* Checks the form of a request's list, which may be NULL. Returns 0, or -1 with the problem. */
int difference_check_decisions(const struct value *decisions, struct problem *problem);
/* Returns 1 if the list has a decision about `d`, else 0, or -1 and the problem. */
int difference_find_decision(const struct difference *d, const struct value *decisions,
                             struct merge_decision *found, struct problem *problem);

/* Writes the difference as an object. `shard` is the name of the stray's shard. */
void difference_write(struct writer *w, const struct difference *d, struct slice shard,
                      const struct merge_comparison *comparison);

#endif
