/* Finds and assigns the shards of players.
 *
 * The home shard's directory decides where a player lives. A new player is first entered there by a
 * put-if-absent, and then created on the shard that the directory returns. Two concurrent creations
 * thus reach the same shard. Only a repair changes a placement, so a placement can be cached until
 * the map's next epoch. A lookup tries, in order:
 * 1. this node's cache, which never holds an absence;
 * 2. this node's own state, by a stale read;
 * 3. the home shard, by a linearizable read, which is the only step that can prove an absence;
 * 4. every shard, if the home shard does not answer. The players of other shards can therefore play
 *    while the home shard is down.
 *
 * Conventions are those of shards.h. These functions may replace call->topology if they meet a
 * shard that it does not know yet. */
#ifndef FLORIN_SHARD_DIRECTORY_H
#define FLORIN_SHARD_DIRECTORY_H

#include "api/shard/shards.h"
#include "statemachine/types/shard/holding.h"

/* Looks up each player whose shard is SHARD_NONE. A player who was never placed gets SHARD_HOME.
 * After -1, the unresolved players still have SHARD_NONE. */
[[nodiscard]] int directory_locate(struct shard_call *call, struct placement *players, size_t n);

/* Places each player on the given shard or, for SHARD_NONE, on a shard drawn by weight. A player
 * who was placed before stays there. Each placement's shard is overwritten with the result. While
 * the home shard is reopening after a restore, only a repair may place a new player on a shard that
 * is open. */
[[nodiscard]] int directory_place(struct shard_call *call, struct placement *players, size_t n);

struct owner {
    unsigned shard; /* SHARD_HOME if none knows the id */
    enum owner_match match;
    enum standing standing;
    char player[ID_MAX + 1]; /* the id's player, if the shard names one */
};

/* Asks one shard a QUERY_OWNER. */
[[nodiscard]] int directory_match(const struct shard_call *call, unsigned shard,
                                  enum ticket_kind kind, const struct query *q,
                                  struct owner *owner);

/* Finds the shard that has an id, by asking the shards a QUERY_OWNER. Fails if several shards match
 * equally well, unless those took part in a payment's handover. Also fails if a shard is
 * unavailable and no other has a conclusive match (see enum owner_match). After a conclusive match,
 * shards that have failed lately may not be asked, so a second use of the id there goes unnoticed.
 * A call with `authoritative` needs the answers of all shards. */
[[nodiscard]] int directory_find_owner(struct shard_call *call, enum ticket_kind kind,
                                       const struct query *q, struct owner *owner);

/* Makes sure that call->topology has this shard. Returns 1 if no such shard exists. */
[[nodiscard]] int directory_learn_shard(struct shard_call *call, unsigned shard);

#endif
