/* Keeps the linked accounts of one person on one shard. A self-exclusion covers all of those
 * accounts, and no command spans two shards. So a new account is placed on the shard of the account
 * that it is linked to, and existing accounts on different shards cannot be linked.
 *
 * `other` is the account that the field same_person_as names. Worker threads. */
#ifndef FLORIN_REQUEST_PERSON_H
#define FLORIN_REQUEST_PERSON_H

#include "api/request/submit.h"

/* Selects the shard of `other`, unless that is empty or the cluster is unsharded. 0, or -1 with the
 * problem set if there is no such player, or if the request has selected another shard. */
[[nodiscard]] int person_follow(struct exchange *x, struct slice other);

/* Corrects x->problem after a link has been rejected. A shard reports an account on another shard
 * as unknown, so this looks `other` up and reports the true cause. Always returns -1. */
int person_explain(struct exchange *x, struct slice other);

/* Sets the problem that two accounts are on different shards. Always returns -1. */
int person_refuse_link(struct problem *problem);

/* For an import of players, whose rows must be valid. Checks that each same_person_as names an
 * existing player or another row. In a sharded cluster, it then places the rows' players in the
 * directory. 0, or -1 with the problem set. */
[[nodiscard]] int person_place_rows(struct exchange *x, const struct value *list);

#endif
