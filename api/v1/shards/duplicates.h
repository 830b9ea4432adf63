/* Players who exist on another shard than the one in the directory, which restores can cause.
 *
 * The directory's shard is the player's **owner**, and any other copy is a **stray**. A repair
 * contains the strays: it freezes them and takes them out of routing. A merge then moves their
 * transactions to the owner. Conventions are those of shards.h. */
#ifndef FLORIN_V1_DUPLICATES_H
#define FLORIN_V1_DUPLICATES_H

#include "api/request/shard_choice.h"
#include "api/v1/shards/cursor.h"
#include "statemachine/types/shard/merge.h"

/* A walk over the players of every shard but the home shard, whose players are never strays. */
struct player_walk {
    struct position *at;
    bool enters;         /* it enters in the directory the players that are missing there */
    bool skips_unlisted; /* a player who is missing there counts only if another shard has a copy */
    /* Gets each player whose owner is another shard or SHARD_NONE, or whose copy is marked as a
     * stray. May return 1 to pause. */
    int (*visit)(struct shard_call *call, const struct player_walk *walk, struct placement owner);
    void *context;
    uint64_t n_players;
};

/* Continues the walk for up to half of the call's time. */
int players_walk(struct shard_call *call, struct player_walk *walk);

/* The 64-bit members are sets of shards. */
struct duplicate {
    struct slice player;
    unsigned owner;  /* SHARD_NONE if the directory lacks the player */
    uint64_t copies; /* the owner's may be missing */
    uint64_t frozen;
    uint64_t marked; /* copies that a repair has found to be strays */

    /* From the owner's merge_status. */
    uint32_t pass; /* 0 if it has none */
    bool merged;   /* a merge has ended with the strays as they are now */
    char undecided[RECORD_ID_MAX + 1], blocked[RECORD_ID_MAX + 1];
};

static inline uint64_t duplicate_strays(const struct duplicate *d)
{
    return d->copies & ~SHARD_BIT(d->owner);
}

static inline bool duplicate_is_contained(const struct duplicate *d)
{
    return (d->copies & ~d->marked & SHARD_BIT(d->owner)) != 0 &&
           (duplicate_strays(d) & ~(d->frozen & d->marked)) == 0;
}

static inline bool duplicate_is_merged(const struct duplicate *d)
{
    return duplicate_is_contained(d) && d->merged;
}

/* *d borrows the player. */
int duplicate_read(const struct shard_call *call, struct slice player, struct duplicate *d);

/* Continues the list of `florinctl shard duplicates` for a page, from the home shard on. Counts its
 * rows in *n, and writes them unless `w` is NULL. */
int duplicates_list(struct shard_call *call, struct position *at, struct writer *w, unsigned *n);

/* Contains the strays. Unless it has merged them, the owner gets their restrictions and is frozen
 * and suspended. An owner without a copy gets an empty one. If the directory names a stray, the
 * player gets another owner, so the caller must then begin an epoch. */
int duplicate_contain(const struct shard_call *call, struct actor by, struct duplicate *d);

/* Makes all copies answer money requests with 503. Needs feature level 3. */
int duplicate_suspend(const struct shard_call *call, const struct duplicate *d);

/* Sends a step of COMMAND_MERGE, and appends its result to *reply, which may be NULL. *c has the
 * player. */
int duplicate_step(const struct shard_call *call, unsigned shard, struct command *c,
                   enum merge_step step, struct slice data, struct bytes *reply);

/* Replaces `player` by the next one, on any shard, whom a merge has suspended; empty at the end. */
int duplicate_next_merged(const struct shard_call *call, char player[static ID_MAX + 1]);

/* Gives the owner each stray's self-exclusion, block and limits, where they are stricter. */
int duplicate_restrict(const struct shard_call *call, struct actor by, const struct duplicate *d);

/* Ends the owner's suspension, and records that it has merged the strays as they are now. */
int duplicate_resume(const struct shard_call *call, const struct duplicate *d);

/* Freezes the copy that the directory names. */
int player_freeze(struct shard_call *call, struct actor by, struct slice player,
                  const char *reason);

#endif
