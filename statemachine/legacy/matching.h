/* How level 3 matches wins with settles. A settle is staff's payment of a missing win, which the
 * provider's late win replaces.
 *
 * Level 3 guesses by amounts and by the player's recent records, and holds for review whatever may
 * be the same money twice. Later levels do not guess (LEGACY_GUESSES_SETTLES).
 * The folder settle/ defines these
 * functions, on the rows of features/settle. Loop thread. */
#ifndef FLORIN_LEGACY_MATCHING_H
#define FLORIN_LEGACY_MATCHING_H

#include "statemachine/rules/book.h"

struct settle;

/* ---- doubt.c ---- */

/* Whether the win replaces this settle, which is the settle of the win's round or of its bet's
 * round. */
bool legacy_win_is_for(const struct money *m, const struct settle *settle);
/* hook_stake_counted for a round that has had a settle. */
void legacy_count_stake(struct provisional *p, bool is_reinstated, int change);

/* Call this after a win or positive adjustment has replaced what it can. It finds the other settles
 * whose money the credit may be, and returns true if one of them is unreplaced. Call
 * legacy_note_credit once the credit is booked. */
bool legacy_match_credit(struct money *m);
void legacy_note_credit(const struct money *m);

/* Whether a credit belongs to a known bet or a staked round. If so, it can be the money only of a
 * settle of its own amount. Otherwise it can be the money of any settle. */
bool settle_attributes(const struct state *s, const struct record *credit, bool has_bet);

/* For a new settle, whose round began with record `opened_by`: sets which wins replace it in *p,
 * and returns whether it must be held. */
bool legacy_begin_settle(const struct money *m, uint64_t opened_by, struct provisional *p);

/* ---- rebook.c ---- */

/* Whether the reversal of m->original, a win that followed the settle, is deferred
 * (provisional.h). */
bool legacy_defers(const struct money *m, const struct settle *settle);

/* The two steps of booking a settle again as held. Both act in the name of `staff`, which also
 * gives the provider, player and reason. settle_suspend voids the settle. settle_book_held books a
 * held settle with the round, bet, bonus leg and currency of the settle whose seq is `like`. Each
 * returns false if its rule rejects the step; the caller must then drop its draft. */
bool settle_suspend(struct state *s, const struct command *staff, const struct settle *settle);
bool settle_book_held(struct state *s, const struct command *staff, struct slice id, uint64_t like,
                      int64_t amount_minor);

/* Whether settle_hold_deferred has written the record. */
bool settle_is_automatic(const struct record *r);

/* Holds what the reversals since s->deferred_from have left unpaid. It runs after their command,
 * whose records must be consecutive, and outside any draft. Overwrites s->sealed. */
void settle_hold_deferred(struct state *s);

#endif
