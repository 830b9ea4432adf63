/* Provisional wins: what staff have paid with a settle, in place of a win that is missing (level
 * 3).
 *
 * The provider's later wins of the round are paid in full, and return the provisional win up to
 * their amount. The player therefore has the larger of the two, whatever the order of those wins
 * and their rollbacks. Wins of a play that began after the settle return nothing. A round has one
 * settle at a time.
 *
 * A credit that cannot be matched with a settle may repeat a win that has replaced it. That win
 * then counts as replacing it for good, so that its rollback does not pay the same money twice.
 *
 * Functions return -1 if the replica is broken. Loop thread. */
#ifndef FLORIN_PROVISIONAL_H
#define FLORIN_PROVISIONAL_H

#include "statemachine/state/state.h"

/* The part that no win has replaced. */
static inline int64_t provisional_left(struct provisional p)
{
    return p.won_minor < p.amount_minor ? (int64_t)(p.amount_minor - p.won_minor) : 0;
}

/* An applied settle and its round. Borrows as the getters of state.h do. */
struct settle {
    struct entry_ref entry;
    struct round round;
    struct provisional provisional; /* zero once the settle is voided */
};

int state_settle(const struct state *s, uint64_t seq, struct settle *settle, struct fault *fault);

/* What is under review of an applied entry that has not been reversed. */
int state_held_minor(const struct state *s, const struct record *r, const struct transaction *row,
                     int64_t *minor, struct fault *fault);

/* The settles of one provider, player and currency. */
struct settles {
    uint64_t n_open;        /* not yet replaced or voided */
    uint64_t unmatched_seq; /* the newest credit that could not be matched with them, or 0 */
};

/* These take the provider, player and currency from r. The getter returns 1, 0 or -1. */
int state_settles(const struct state *s, const struct record *r, struct settles *settles,
                  struct fault *fault);
int state_count_open_settle(struct state *s, const struct record *r, int change,
                            struct fault *fault);
/* Notes that the next record, r, is such a credit. Writes nothing before the first settle. */
int state_note_unmatched(struct state *s, const struct record *r, struct fault *fault);

#endif
