/* A missing win that staff pay, and what the provider's later wins do to it (state/provisional.h).
 *
 * Each step is netted within one record, so a player who has spent the provisional win gets neither
 * debt nor a shortfall from its replacement. Functions return -1 if the replica is broken. */
#ifndef FLORIN_SETTLE_H
#define FLORIN_SETTLE_H

#include "statemachine/rules/book.h"

/* Whether a win that is being decided needs settle_replace. */
static inline bool settle_may_concern(const struct money *m)
{
    return m->bet_in_other_round || (m->has_round && m->round.provisional.amount_minor != 0);
}

/* Whether this is settle_book_held. The wins that the round has had do not stop that. */
static inline bool settle_is_rebooked(const struct money *m)
{
    return m->record.type == COMMAND_SETTLE && m->state->adoption != NULL &&
           !money_is_counted_elsewhere(m);
}

/* The leg that splits a win or settle of this round which names no stake. */
static inline uint64_t settle_bonus_leg(const struct money *m, const struct round *round)
{
    return settle_is_rebooked(m) ? m->state->adoption->bonus_leg : round->bonus_leg;
}

/* After a win has been planned: plans the return of what it replaces. */
int settle_replace(struct money *m, enum verdict *verdict, struct fault *fault);

/* The settles whose money a win or positive adjustment may be, although it does not follow them. */
struct unmatched {
    int64_t amounts_minor[3]; /* of its round's, its bet's and any others; or SETTLES_ALL */
    unsigned n;
    bool in_doubt; /* one is unreplaced, so the credit needs a review */
};

/* After settle_replace. Adds to *unmatched, which must be zero. */
int settle_match_credit(const struct money *m, struct unmatched *unmatched, struct fault *fault);
/* Once that credit is certain to be booked. */
int settle_note_unmatched(const struct money *m, const struct unmatched *unmatched,
                          struct fault *fault);

/* Whether a credit belongs to a known bet or a staked round: 1, 0 or -1. If so, it may be the money
 * of a settle of its own amount; otherwise, of any. */
int settle_attributes(const struct state *s, const struct record *credit, bool has_bet,
                      struct fault *fault);

/* What the player's history means for a new settle. */
struct settle_doubts {
    /* The provider may send an earlier win again under a new id, so only an equal one replaces the
     * settle then. None does if its own win may have come, or that is too long ago to tell. */
    enum settle_takes takes;
    bool split; /* the round's bets would split it differently between cash and a bonus */
};

/* `opened_by` is the round's first record. */
int settle_find_doubts(const struct money *m, uint64_t opened_by, struct settle_doubts *doubts,
                       struct fault *fault);

/* For a release that a merge adopts: whether m->original may be the same money as a settle or a win
 * that the other shard's staff could not see. 1, 0 or -1. */
int settle_doubts_release(const struct money *m, struct fault *fault);

/* Plans the reversal of m->original, a settle or a win that followed one. */
int settle_undo(struct money *m, enum verdict *verdict, struct fault *fault);

/* Part of money_book, for an applied record with a settle_seq or a bet in another round. */
int settle_count(struct money *m, struct fault *fault);

/* ---- Booking a settle again, as held (settle_rebook.c) ---- */

struct settle;

/* Its two steps, in the name of `staff`, which also gives provider, player and reason. The second
 * takes the round, bet, bonus leg and currency of the settle with seq `like`. Each returns 1, or 0
 * if its rule rejects it; the caller then drops its draft. */
int settle_suspend(struct state *s, const struct command *staff, const struct settle *settle,
                   struct fault *fault);
int settle_book_held(struct state *s, const struct command *staff, struct slice id, uint64_t like,
                     int64_t amount_minor, struct fault *fault);

/* Whether settle_hold_deferred has written the record. */
bool settle_is_automatic(const struct record *r);

/* Holds what the reversals since s->deferred_from have left unpaid. It runs after their command,
 * whose records must be consecutive, and outside any draft. Overwrites s->sealed. */
int settle_hold_deferred(struct state *s, struct fault *fault);

#endif
