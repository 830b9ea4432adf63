/* The state of sharding. An unsharded cluster stores at most a roster.
 *
 *   TABLE_SHARD      "name"                    this shard's name
 *                    "map"                     the shard map
 *                    "roster"                  the roster of this cluster's nodes
 *                    "version"                 u64: the length of the catalogue log
 *                    'c', u64 big-endian       a catalogue entry
 *                    's', u8 shard             u32 epoch, and the position of that shard's sweep
 *                    other letters             see legacy/merge/state_merge.h
 *   TABLE_DIRECTORY  player                    u8 shard number; only on the home shard
 *                    an encoded claim          likewise; no player id begins with such a byte
 *                    a mark                    likewise, on any shard; see duplicate_mark and
 *                                              api/shard/fence.c
 *
 * Return values, borrowing and threads are as in state.h. */
#ifndef FLORIN_STATE_SHARD_H
#define FLORIN_STATE_SHARD_H

#include "statemachine/state/state.h"
#include "statemachine/types/shard/claim.h"

/* Fills every field but `empty`. Returns 0 in an unsharded cluster. */
[[nodiscard]] int state_shard(const struct state *s, struct shard_state *shard,
                              struct fault *fault);
void state_put_shard(struct state *s, struct slice name, struct slice map);
/* Gets the encoded roster. If there is none, *roster is empty and the result is 0. */
[[nodiscard]] int state_roster(const struct state *s, struct slice *roster, struct fault *fault);
void state_put_roster(struct state *s, struct slice roster);
/* 1 if the cluster has no record, currency, rule set or weights, and no principal but operators. */
[[nodiscard]] int state_is_empty(const struct state *s, struct fault *fault);

/* *shard is SHARD_HERE for a local player, else the directory's entry, else SHARD_NONE. Players
 * that predate sharding therefore need no entry. Returns 0 or -1. */
[[nodiscard]] int state_locate(const struct state *s, struct slice player, unsigned *shard,
                               struct fault *fault);
/* 1 if a repair has marked this copy of the player as a stray, which means that the directory names
 * another shard's copy. */
[[nodiscard]] int state_is_stray(const struct state *s, struct slice player, struct fault *fault);

void state_put_placement(struct state *s, struct placement placement);

/* What the shard map says about this cluster. All zero without shards. */
struct shard_identity {
    unsigned self; /* this cluster's shard number; SHARD_NONE while it is joining */
    unsigned count;
    uint32_t epoch;
};

/* 0 or -1. */
[[nodiscard]] int state_shard_identity(const struct state *s, struct shard_identity *identity,
                                       struct fault *fault);

/* Returns 1 if the principal is a gateway whose payment ids need a claim (types/shard/claim.h). */
[[nodiscard]] int state_claims_payments(const struct state *s, struct slice principal,
                                        struct fault *fault);
/* The same for one payment. For a deposit by staff, shared_ids makes no difference. */
[[nodiscard]] int state_claims_payment(const struct state *s, struct slice principal, bool by_staff,
                                       struct fault *fault);
/* Finds the owner of an id. *shard is the directory's entry, else `self` if this shard has the id,
 * else SHARD_NONE. The home shard's own ids therefore need no sweep. Returns 0 or -1. */
[[nodiscard]] int state_claim(struct state *s, const struct claimed_id *claim, unsigned self,
                              unsigned *shard, struct fault *fault);
void state_put_claim(struct state *s, const struct claimed_id *claim, unsigned shard);
/* Gets the position of a shard's sweep. A position from another epoch does not count, so each epoch
 * sweeps from the start. Returns 0 or -1. */
[[nodiscard]] int state_sweep(const struct state *s, unsigned shard, uint32_t epoch,
                              struct sweep *sweep, struct fault *fault);
void state_put_sweep(struct state *s, const struct claim_page *page);

[[nodiscard]] int state_catalogue_entry(const struct state *s, uint64_t version,
                                        struct slice *encoded, struct fault *fault);
/* Appends the current value of a catalogue row to the catalogue log, from which the other shards
 * copy it. Does nothing if the row does not exist, or the cluster is unsharded. Returns 0 or -1. */
[[nodiscard]] int state_publish(struct state *s, enum catalogue_kind kind, struct slice name,
                                struct fault *fault);
/* Stores an entry from another shard's catalogue log, and the row in it, unless this shard's log
 * already has that very entry. Returns 1, or 0 if the entry would leave a gap in the log, or -1. */
[[nodiscard]] int state_adopt(struct state *s, const struct catalogue_entry *entry,
                              struct fault *fault);

#endif
