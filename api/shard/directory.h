/* Finds and assigns the shards of players. Conventions are those of shards.h. These functions
 * replace call->topology if they meet a shard that it does not know yet. */
#ifndef FLORIN_SHARD_DIRECTORY_H
#define FLORIN_SHARD_DIRECTORY_H

#include "api/shard/shards.h"
#include "statemachine/types/shard/holding.h"

/* Fills in each shard that is SHARD_NONE. A player who does not exist gets SHARD_HOME, which then
 * rejects the request in the usual way. After -1, the unresolved players still have SHARD_NONE. */
int directory_locate(struct shard_call *call, struct placement *players, size_t n);

/* Places each player on the given shard, or by weight for SHARD_NONE. A player who was placed
 * before stays there. Each shard is overwritten with the result. While the home shard is not open
 * after a restore, no new player goes to a shard that is, except by a repair. */
int directory_place(struct shard_call *call, struct placement *players, size_t n);

struct owner {
    unsigned shard; /* SHARD_HOME if none knows the id */
    enum owner_match match;
    enum standing standing;
    char player[ID_MAX + 1]; /* whose it is, if the shard says so */
};

/* Asks one shard a QUERY_OWNER. */
int directory_match(const struct shard_call *call, unsigned shard, enum ticket_kind kind,
                    const struct query *q, struct owner *owner);

/* Asks every shard a QUERY_OWNER. Fails if several match equally well, or if a shard that might is
 * unavailable. An authoritative call needs the answers of all. */
int directory_find_owner(struct shard_call *call, enum ticket_kind kind, const struct query *q,
                         struct owner *owner);

/* Makes sure that call->topology has this shard. Returns 1 if no such shard exists. */
int directory_learn_shard(struct shard_call *call, unsigned shard);

#endif
