/* The feature levels of a deployment's shards. Worker threads; calls block. */
#ifndef FLORIN_SHARDS_LEVELS_H
#define FLORIN_SHARDS_LEVELS_H

#include "api/request/shard_choice.h"

struct shard_levels {
    unsigned active;
    unsigned supported;               /* by every member; 0: one is not connected */
    uint64_t limiting_member;         /* a member that supports no more than that */
    char version[STATUS_VERSION_MAX]; /* of that member */
    uint64_t members[STATUS_MEMBERS_MAX];
    unsigned n_members;
};

/* Reads what one node of the shard knows: this node, for SHARD_LOCAL or its own shard. Other
 * shards may run any release. 0, or -1 with the problem. */
int shard_levels_read(struct exchange *x, unsigned shard, struct shard_levels *levels);

/* For a change of the catalogue, which every shard copies: 0 if all of them have this level, else
 * -1 and the problem. */
int shard_levels_require(struct exchange *x, unsigned level);

#endif
