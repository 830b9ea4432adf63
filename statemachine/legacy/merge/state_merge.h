/* The rows of merges, in TABLE_SHARD. merge.h defines the terms.
 *   'x', player               u64 last_seq, u8 retired: a struct stray
 *   'u', player               a struct merge_status
 *   'z', player, a digest     u32 pass, u8 lost, item: a struct counted_item
 *   'd', a name               i64 minor, bonus_minor and repaid_minor, item: a struct decided
 *   'e', u64 big-endian       the name of the decision that this entry has booked
 *   'r', u64 big-endian       i64: see state_refundable
 *   'w', 'v' or 'b', a name   i64: see state_decided_wins
 *   'y', an item's digest     u8 enum merge_progress
 *
 * A name is the hash that decided_name makes. Return values, borrowing and threads are as in
 * state.h. */
#ifndef FLORIN_STATE_MERGE_H
#define FLORIN_STATE_MERGE_H

#include "statemachine/state/state_shard.h"
#include "statemachine/types/shard/merge.h"

/* A copy of a player that a merge has sealed. */
struct stray {
    uint64_t last_seq; /* of its history, which ends before the retirement */
    bool retired;
};

[[nodiscard]] int state_sealed_stray(const struct state *s, struct slice player,
                                     struct stray *stray, struct fault *fault);
void state_put_sealed_stray(struct state *s, struct slice player, struct stray stray);

/* What an owner has done with an item of a stray. Values are stored. */
enum merge_progress {
    MERGE_UNSEEN,
    MERGE_UNDECIDED,
    MERGE_DONE,    /* tried again if a longer history gives it a twin */
    MERGE_AWAITED, /* undecided too, and the records that follow it wait */
    MERGE_DONE_AS_TWIN,
};

/* An enum merge_progress, or -1. */
[[nodiscard]] int state_merge_progress(const struct state *s, struct slice digest,
                                       struct fault *fault);
void state_put_merge_progress(struct state *s, struct slice digest, enum merge_progress progress);
/* Returns 1 if a merge has ever suspended the player as an owner. Otherwise *status is zero. */
[[nodiscard]] int state_merge_status(const struct state *s, struct slice player,
                                     struct merge_status *status, struct fault *fault);
void state_put_merge_status(struct state *s, struct slice player,
                            const struct merge_status *status);
/* Appends the name of the first player after `after` who has a merge status, if there is one.
 * Returns 0 or -1. */
[[nodiscard]] int state_next_merged(const struct state *s, struct slice after, struct bytes *player,
                                    struct fault *fault);

/* A stray's record whose postings the owner's books rely on. */
struct counted_item {
    uint32_t pass; /* the last pass in which a stray had the record */
    bool lost;     /* no stray has it now, so the owner has booked those postings */
    struct slice item;
};

[[nodiscard]] int state_counted(const struct state *s, struct slice player, struct slice digest,
                                struct counted_item *counted, struct fault *fault);
void state_put_counted(struct state *s, struct slice player, struct slice digest,
                       struct counted_item counted);
/* Appends the digests of up to `most` of the player's counted items, beginning after the digest
 * `after`, which may be empty. Returns 0 or -1. */
[[nodiscard]] int state_list_counted(const struct state *s, struct slice player, struct slice after,
                                     size_t most, struct bytes *digests, struct fault *fault);

/* A decision of staff that has moved money, or has accepted a free bet. A stray's payout that the
 * owner has booked as a correction is stored in the same way. */
struct decided {
    int64_t minor; /* what the player has gained by it; 0 once it is reversed */
    struct slice item;
    int64_t bonus_minor; /* the same for the stray's bonus, whose part the house has taken over */
    /* The part of `minor` that pays back a duplicate, and that no refund can take. */
    int64_t repaid_minor;
};

static inline bool decided_stands(struct decided decided)
{
    return decided.minor != 0 || decided.bonus_minor != 0;
}

/* `name` has HASH_BYTES. */
[[nodiscard]] int state_decided(const struct state *s, const uint8_t *name, struct decided *decided,
                                struct fault *fault);
void state_put_decided(struct state *s, const uint8_t *name, struct decided decided);
/* Finds the decision whose correction is record `seq`. *decided is zero if there is none. */
[[nodiscard]] int state_decided_by(const struct state *s, uint64_t seq, struct decided *decided,
                                   struct fault *fault);
void state_put_decided_by(struct state *s, uint64_t seq, const uint8_t *name);
/* What decisions add to the number of wins of a bet or round; 0 if there is no row. With
 * DECIDED_BONUS_STAKE, the number is instead the seq of the last decision about a bonus stake of
 * the round. */
enum decided_wins { DECIDED_OF_BET = 'w', DECIDED_OF_ROUND = 'v', DECIDED_BONUS_STAKE = 'b' };
[[nodiscard]] int state_decided_wins(const struct state *s, enum decided_wins of,
                                     const uint8_t *name, int64_t *wins, struct fault *fault);
void state_put_decided_wins(struct state *s, enum decided_wins of, const uint8_t *name,
                            int64_t wins);
/* What decisions add to the refundable amount of deposit `seq`; 0 if there is no row. */
[[nodiscard]] int state_refundable(const struct state *s, uint64_t seq, int64_t *minor,
                                   struct fault *fault);
void state_put_refundable(struct state *s, uint64_t seq, int64_t minor);

#endif
