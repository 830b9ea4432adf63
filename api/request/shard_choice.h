/* Chooses the shard for each command and query of a request, so that a handler is the same with and
 * without shards.
 *
 * The router calls routing_begin, which applies the route's scope (enum route_scope). After that, a
 * command or query goes to the shard of the player or id that it names (api/shard/owner.h), and
 * otherwise to x->shard. For a session, the handler must first call routing_follow_token. In an
 * unsharded cluster x->topology is NULL, and everything goes to the node's own submission queue.
 *
 * Worker threads. Functions that return int return 0, or -1 with the problem set. */
#ifndef FLORIN_SHARD_CHOICE_H
#define FLORIN_SHARD_CHOICE_H

#include "api/auth/tokens.h"
#include "api/request/route.h"
#include "api/shard/shards.h"

/* A call with the request's id, timeout and problem. */
struct shard_call routing_call(struct exchange *x);

/* For the router: sets x->topology, and x->shard if the route or its `shard` parameter decides. */
[[nodiscard]] int routing_begin(struct exchange *x);
/* Sets x->shard by name. An unsharded cluster accepts "home". */
[[nodiscard]] int routing_select(struct exchange *x, struct slice name);

/* Sets x->shard to the shard that must apply the command. If the command creates a player, this
 * also places that player in the directory. */
[[nodiscard]] int routing_command(struct exchange *x, struct command *c);
/* Calls directory_place for players whom routing_submit_many will create. Only for a sharded
 * cluster. */
[[nodiscard]] int routing_place(struct exchange *x, struct placement *players, size_t n);
/* ask_submit for one command, at x->shard or at the shard that owns its id. */
[[nodiscard]] int routing_submit(struct exchange *x, struct ticket *t);
/* ask_submit for commands of many players; see shards_split. */
[[nodiscard]] int routing_submit_many(struct exchange *x, struct ticket *t, bool creates);
/* ask_query at the shard that the query's player or id names, else at x->shard. */
[[nodiscard]] int routing_query(struct exchange *x, enum ticket_kind kind, const struct query *q,
                                bool exempt, struct ticket **held, struct answer *a);

/* Sets x->shard to the player's, unless `player` is empty. */
[[nodiscard]] int routing_follow_player(struct exchange *x, struct slice player);
/* Makes a token that names the player's shard or, without a player, x->shard. */
[[nodiscard]] int routing_make_token(struct exchange *x, struct slice player, struct token *token);
/* Sets x->shard to the one that a token or a session id names. */
[[nodiscard]] int routing_follow_token(struct exchange *x, struct slice text);
/* Sets x->shard to the shard with this number, or to the home shard if there is no such shard. */
[[nodiscard]] int routing_follow_shard(struct exchange *x, unsigned shard);

/* Prepares a read of every shard: fails if a shard is down. Unless the read is stale, this first
 * fetches the current shard map. */
[[nodiscard]] int routing_cover_all(struct exchange *x, enum ticket_kind kind);
/* The number of shards, which is 1 in an unsharded cluster. */
unsigned routing_shard_count(const struct exchange *x);
/* The shard's name, which borrows from the topology. Empty in an unsharded cluster. */
struct slice routing_shard_name(const struct exchange *x, unsigned shard);

/* Writes x->shard as the member `shard`, unless the cluster is unsharded. */
void routing_put_shard(struct exchange *x);

/* Pushes a catalogue change to the other shards, and notes which of them lag. */
void routing_publish(struct exchange *x);
/* After routing_publish: writes the member `shards`, unless the cluster is unsharded. */
void routing_put_applied(struct exchange *x);

/* Writes the member `shards` with the seqs, indexed by shard, unless the cluster is unsharded. */
void routing_put_positions(const struct exchange *x, struct writer *w, const uint64_t *seqs);

#endif
