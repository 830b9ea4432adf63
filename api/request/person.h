/* Keeps the linked accounts of one person on one shard. `other` is the account that same_person_as
 * names. Worker threads. */
#ifndef FLORIN_REQUEST_PERSON_H
#define FLORIN_REQUEST_PERSON_H

#include "api/request/submit.h"

/* Selects the shard of `other`, unless that is empty. 0, or -1 with the problem set if there is no
 * such player, or if the request has selected another shard. */
int person_follow(struct exchange *x, struct slice other);

/* A shard takes an account on another shard for an unknown one. If x->problem says so, this finds
 * the true cause. Returns -1. */
int person_explain(struct exchange *x, struct slice other);

static inline struct slice person_named(const struct value *row)
{
    return value_text(value_get(row, "same_person_as"));
}

/* Places the players of an import's valid rows, each on the shard of the account that it names.
 * That may be the player of any row. 0, or -1 with the problem set. */
int person_place_rows(struct exchange *x, const struct value *list);

#endif
