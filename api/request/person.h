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

/* Says that two accounts are on different shards. Returns -1. */
int person_refuse_link(struct problem *problem);

/* Checks that each of an import's valid rows names a player or a row, and then places the row's
 * player on that account's shard. 0, or -1 with the problem set. */
int person_place_rows(struct exchange *x, const struct value *list);

#endif
