/* Bonuses, the bonus parts of wins, the queue of expiries and game weights (level 3).
 *
 * TABLE_BONUS, by the first byte of the key:
 *   'b' seq of the grant   bonus_append
 *   'n' text player, id    u64 seq of the grant
 *   'p' player             u64 seq of the player's newest grant
 *   'r' text player, provider, reference    u64 seq of the grant of those free spins, or SPINS_CASH
 *   'u' text player, provider    u64 count of unconfirmed free rounds with wins_lack_reference
 *   'd' seq of the grant   u64 seq of the deposit that it names
 *   'f' text id            free_rounds_append
 *   'g' text player        the id of the player's newest free rounds
 *   'l' seq of a bet       struct bonus_leg, under its first bet
 *   'm' seq of a bet       u64 the first bet of its leg, u8 whether it is late
 *   's' seq of a win       struct share
 *   'q' position           at 0 the length of the queue, else u64 expiry and u64 seq of the grant
 * TABLE_WEIGHTS has, by id, u64 origin and the set.
 *
 * The queue is a binary heap, because the store cannot delete and a scan walks the memtables. An
 * item stays in it until it is due, even if its bonus ends earlier.
 *
 * Unless their comment says otherwise, getters return 1, 0 if there is no such row, or -1 if the
 * replica is broken. They borrow as those of state.h do. Loop thread. */
#ifndef FLORIN_STATE_BONUS_H
#define FLORIN_STATE_BONUS_H

#include "statemachine/rules/hooks_bonus.h"
#include "statemachine/state/hooks.h"
#include "statemachine/types/bonus/free_rounds.h"

static inline bool is_bonus_key(struct slice key)
{
    return key.base[0] == 'b';
}

/* Reads the bonus that record `seq` has granted. Returns 0 or -1: a missing row is damage. */
[[nodiscard]] int state_bonus(const struct state *s, uint64_t seq, struct bonus *b,
                              struct fault *fault);
void state_put_bonus(struct state *s, const struct bonus *b);

/* These two set *seq to the seq of the bonus's grant, or to 0 if there is no such bonus. They
 * return 0 or -1. */
[[nodiscard]] int state_find_bonus(const struct state *s, struct slice player, struct slice id,
                                   uint64_t *seq, struct fault *fault);
[[nodiscard]] int state_newest_bonus(const struct state *s, struct slice player, uint64_t *seq,
                                     struct fault *fault);

#define SPINS_CASH UINT64_MAX /* free rounds that Florin has issued without a bonus */

/* Sets *seq to the grant of the bonus whose free spins have this reference, to SPINS_CASH, or to 0
 * if the reference is unknown. Returns 0 or -1. */
[[nodiscard]] int state_find_spins(const struct state *s, struct slice player,
                                   struct slice provider, struct slice reference, uint64_t *seq,
                                   struct fault *fault);
void state_put_spins(struct state *s, struct slice player, struct slice provider,
                     struct slice reference, uint64_t seq);
/* A missing row reads as 0. Returns 0 or -1. */
[[nodiscard]] int state_unnamed_rounds(const struct state *s, struct slice player,
                                       struct slice provider, uint64_t *n, struct fault *fault);
void state_put_unnamed_rounds(struct state *s, struct slice player, struct slice provider,
                              uint64_t n);
/* A missing row reads as 0. Returns 0 or -1. */
[[nodiscard]] int state_bonus_deposit(const struct state *s, uint64_t bonus_seq, uint64_t *seq,
                                      struct fault *fault);
void state_put_bonus_deposit(struct state *s, uint64_t bonus_seq, uint64_t seq);

/* Enters a new bonus under its id and its reference, as its player's newest and, if it is active,
 * in the queue. Returns 0 or -1. */
[[nodiscard]] int state_add_bonus(struct state *s, const struct bonus *b, struct fault *fault);

/* Reads the leg of bet `seq`. *leg is all zero if the bet is in no leg. *is_late says that the bet
 * was placed after the leg's bonus had ended. Returns 0 or -1. */
[[nodiscard]] int state_leg_of_bet(const struct state *s, uint64_t seq, struct bonus_leg *leg,
                                   bool *is_late, struct fault *fault);
void state_put_leg_of_bet(struct state *s, uint64_t seq, uint64_t first_bet, bool is_late);
/* Reads the leg that begins with `first_bet`. *leg is all zero if `first_bet` is 0. Returns 0 or
 * -1. */
[[nodiscard]] int state_bonus_leg(const struct state *s, uint64_t first_bet, struct bonus_leg *leg,
                                  struct fault *fault);
void state_put_bonus_leg(struct state *s, const struct bonus_leg *leg);

static inline struct stakes share_stakes(const struct share *share)
{
    return share->standing.all_minor > 0 ? share->standing : share->fallback;
}

/* The bonus part of an amount, rounded down. */
static inline int64_t share_part(const struct share *share, int64_t minor)
{
    struct stakes by = share_stakes(share);

    return (int64_t)((wide_sum)minor * by.bonus_minor / by.all_minor);
}

[[nodiscard]] int state_share(const struct state *s, uint64_t seq, struct share *share,
                              struct fault *fault);
void state_put_share(struct state *s, const struct share *share);

struct expiry {
    uint64_t at_ms; /* UINT64_MAX: the queue is empty */
    uint64_t seq;
};

/* Reads the item at a position of the heap, counted from 1. Returns 0 beyond the last position. */
[[nodiscard]] int state_expiry_at(const struct state *s, uint64_t position, struct expiry *item,
                                  struct fault *fault);
/* These two read and remove the earliest item, by time and then by seq. They return 0 or -1. */
[[nodiscard]] int state_next_expiry(const struct state *s, struct expiry *next,
                                    struct fault *fault);
[[nodiscard]] int state_pop_expiry(struct state *s, struct fault *fault);

[[nodiscard]] int state_free_rounds(const struct state *s, struct slice id, struct free_rounds *f,
                                    struct fault *fault);
/* *id is empty if the player has had none. */
[[nodiscard]] int state_newest_free_rounds(const struct state *s, struct slice player,
                                           struct slice *id, struct fault *fault);
void state_put_free_rounds(struct state *s, const struct free_rounds *f);
/* Stores new free rounds, and makes them their player's newest. */
void state_add_free_rounds(struct state *s, const struct free_rounds *f);

[[nodiscard]] int state_weights(const struct state *s, struct slice id, struct slice *weights,
                                uint64_t *origin, struct fault *fault);
void state_put_weights(struct state *s, struct slice id, struct slice weights, uint64_t origin);

#endif
