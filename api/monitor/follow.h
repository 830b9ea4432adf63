/* Keeps a shard's endpoints in the shard map in step with the shard's members, so that the other
 * shards can still reach it after its nodes have been replaced.
 *
 * The shard's leader compares the endpoints with the roster (roster.h) and the membership:
 *   the URL of a removed member       is dropped, once it no longer answers
 *   the former URL of a member        is replaced, once only the member's new URL answers
 *   a voter or new member, unlisted   is added, once its URL is seen to lead to this cluster
 *   a URL that the roster lacks       stays: an operator chose it, as for a load balancer
 *
 * A list that has only URLs of the last kind is left alone. A list with a member's https URL gets
 * no http URL. A copy of the cluster must not draw the shard's traffic to itself, so the leader
 * changes nothing if a listed endpoint answers with another roster.
 *
 * Conventions are those of api/shard/shards.h. */
#ifndef FLORIN_MONITOR_FOLLOW_H
#define FLORIN_MONITOR_FOLLOW_H

#include "api/shard/shards.h"

struct follower {
    struct reporter *reporter;
    const struct topology *pushed; /* on the home shard: the map that all other shards have */
};

/* Makes one round of these changes. Call it regularly on the leader. It
 * does nothing in an unsharded cluster, or on a shard that was restored and not repaired. It
 * extends the call's deadline. */
[[nodiscard]] int follow_members(struct follower *follower, struct shard_call *call);

/* Sets *follows to whether a shard's endpoints include a URL from its roster. */
[[nodiscard]] int follow_read_mode(const struct shard_call *call, unsigned shard, bool *follows);

#endif
