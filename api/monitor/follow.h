/* Keeps a shard's endpoints in the shard map in step with its members.
 *
 * Only URLs that a present or former member has put in the roster are ever replaced or removed, and
 * a list without such a URL is left alone. Conventions are those of api/shard/shards.h. */
#ifndef FLORIN_MONITOR_FOLLOW_H
#define FLORIN_MONITOR_FOLLOW_H

#include "api/shard/shards.h"

struct follower {
    struct reporter *reporter;
    const struct topology *pushed; /* on the home shard: the map that all other shards have */
};

/* One step, for the leader at feature level 3. It does nothing in an unsharded cluster, or on a
 * shard that was restored and not repaired. It extends the call's deadline. */
int follow_members(struct follower *follower, struct shard_call *call);

/* Sets *follows to whether a shard's endpoints include a URL from its roster. */
int follow_read_mode(const struct shard_call *call, unsigned shard, bool *follows);

#endif
