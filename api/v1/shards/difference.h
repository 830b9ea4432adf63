/* The differences that a merge lists, and the decisions that a request has about them.
 *
 * All functions are pure, and run on any thread. Slices borrow from the request. */
#ifndef FLORIN_SHARDS_DIFFERENCE_H
#define FLORIN_SHARDS_DIFFERENCE_H

#include "api/request/fields.h"
#include "api/v1/render.h"
#include "statemachine/types/shard/merge.h"

enum { DIFFERENCE_ENTRY_BYTES = 6 }; /* of its digest name a difference */

struct difference {
    const struct merge_item *item;
    const struct record *record; /* of a MERGE_RECORD */
    char entry[2 * DIFFERENCE_ENTRY_BYTES + 1];
    bool is_refused; /* the owner has not accepted the request's decision */
};

struct difference difference_of(const struct merge_item *item, const struct record *record);

/* Checks a request's list, which may be NULL. 0, or -1 and the problem. */
int difference_check_decisions(const struct value *decisions, struct problem *problem);
/* Returns 1 if the list has a decision about `d`, else 0, or -1 and the problem. */
int difference_find_decision(const struct difference *d, const struct value *decisions,
                             struct merge_decision *found, struct problem *problem);

/* `shard` is the stray's name. */
void difference_write(struct writer *w, const struct difference *d, struct slice shard,
                      const struct merge_comparison *comparison);

#endif
