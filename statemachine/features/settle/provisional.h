/* Provisional wins: what staff have paid with a settle, in place of a win that is missing.
 *
 * A later win that matches the settle (match.c) *replaces* the settle: the win is booked in full,
 * and the same record returns the settle to the provider, up to the win's amount. The player
 * therefore ends with the larger of the settle and the sum of those wins, in whatever order the
 * wins and their rollbacks arrive. After a settle of 100, a win of 60 changes the balance by
 * nothing, and a further win of 70 adds 30. Other wins return nothing. No new win replaces a settle
 * that staff have marked as final, or a settle under the policy review_settles. A round has one
 * settle at a time.
 *
 * Only level 3 has *deferred* reversals. There, a credit that cannot be matched with a replaced
 * settle may be a repeat of the win that has replaced it. The reversal of that win then restores
 * nothing of the settle. Once the command has ended, a new, held settle pays what is missing
 * (legacy/matching.h).
 *
 * Amounts are in minor units. Functions return -1 if the replica is broken. Loop thread. */
#ifndef FLORIN_PROVISIONAL_H
#define FLORIN_PROVISIONAL_H

#include "statemachine/state/state.h"

/* The part of the settle that no win has replaced. */
static inline int64_t provisional_left(struct provisional p)
{
    return p.won_minor < p.amount_minor ? (int64_t)(p.amount_minor - p.won_minor) : 0;
}

/* Whether a win may still replace some of the settle. */
static inline bool provisional_is_open(struct provisional p)
{
    return provisional_left(p) > 0 && p.takes != SETTLE_TAKES_FINAL;
}

/* An applied settle and its round. Borrows as the getters of state.h do. */
struct settle {
    struct entry_ref entry;
    struct round round;
    struct provisional provisional; /* zero once the settle is voided */
    uint64_t previous_seq;          /* of the same provider, player and currency; 0: none */
    uint64_t bonus_leg;             /* the leg that splits the settle if it names no stake */
    /* What reversals have taken back of the settle. Negative if they have restored more than the
     * settle paid. */
    int64_t taken_minor;
    /* The sum of the wins whose reversal is deferred, which provisional.won_minor still counts.
     * When the settle is suspended, this sum is lowered by what its wins had paid beyond the
     * settle's amount. */
    wide_sum deferred_minor;
    bool is_suspended; /* voided in order to be held: all reversals of its wins are deferred */
};

/* What the deferred reversals leave unpaid. */
int64_t settle_deferred_minor(const struct settle *settle);

[[nodiscard]] int state_settle(const struct state *s, uint64_t seq, struct settle *settle,
                               struct fault *fault);
/* Writes the fields from previous_seq on. */
void state_put_settle(struct state *s, const struct settle *settle);

/* Sets *minor to the amount that is held for review of an applied entry that has not been reversed.
 * A held settle shrinks as wins replace it. */
[[nodiscard]] int state_held_minor(const struct state *s, const struct record *r,
                                   const struct transaction *row, int64_t *minor,
                                   struct fault *fault);

/* The settles of one provider, player and currency. */
struct settles {
    uint64_t n_standing;    /* not voided */
    uint64_t n_open;        /* not fully replaced, voided or final */
    uint64_t last_seq;      /* the newest */
    uint64_t unmatched_seq; /* the newest credit that could not be matched with them, or 0 */
};

#define SETTLES_ALL INT64_C(0)

/* The next functions take the provider, player and currency from the record. state_settles reads
 * the counts of the settles of one amount, or of all settles with SETTLES_ALL. It returns 1, 0 or
 * -1. */
[[nodiscard]] int state_settles(const struct state *s, const struct record *r, int64_t amount_minor,
                                struct settles *settles, struct fault *fault);
/* Enters `r`, which is about to be appended to the ledger, as an open settle. */
[[nodiscard]] int state_add_settle(struct state *s, const struct record *r, uint64_t bonus_leg,
                                   struct fault *fault);
/* Updates the counts for a settle that has changed from `before` to `after`. */
[[nodiscard]] int state_recount_settle(struct state *s, const struct record *settle,
                                       struct provisional before, struct provisional after,
                                       struct fault *fault);
/* The newest credit that may be the money of this settle, or 0. */
[[nodiscard]] int state_last_unmatched(const struct state *s, const struct record *settle,
                                       uint64_t *seq, struct fault *fault);
/* Notes that record `seq` may be the money of these settles. Writes nothing if there have never
 * been any. */
[[nodiscard]] int state_note_unmatched(struct state *s, const struct record *r, uint64_t seq,
                                       int64_t amount_minor, struct fault *fault);

#endif
