/* Level 3's matching of wins with settles. It goes by amounts and by the player's recent records,
 * and holds for review whatever may be the same money twice. settle/ defines it, on the rows of
 * features/settle. Loop thread. */
#ifndef FLORIN_LEGACY_MATCHING_H
#define FLORIN_LEGACY_MATCHING_H

#include "statemachine/rules/book.h"

struct settle;

/* ---- doubt.c ---- */

/* Whether the win replaces this settle, which is that of its round or its bet's. */
bool legacy_win_is_for(const struct money *m, const struct settle *settle);
/* hook_stake_counted for a round that has had a settle. */
void legacy_count_stake(struct provisional *p, bool is_reinstated, int change);

/* After a win or positive adjustment has replaced what it can: finds the other settles whose money
 * it may be. Returns true if one is unreplaced. legacy_note_credit follows once it is booked. */
bool legacy_match_credit(struct money *m);
void legacy_note_credit(const struct money *m);

/* Whether a credit belongs to a known bet or a staked round. If so, it may be the money of a settle
 * of its own amount; otherwise, of any. */
bool settle_attributes(const struct state *s, const struct record *credit, bool has_bet);

/* For a new settle, whose round began with record `opened_by`: sets which wins replace it in *p,
 * and returns whether it must be held. */
bool legacy_begin_settle(const struct money *m, uint64_t opened_by, struct provisional *p);

/* ---- rebook.c ---- */

/* Whether the reversal of m->original, a win that followed the settle, is deferred
 * (provisional.h). */
bool legacy_defers(const struct money *m, const struct settle *settle);

/* The two steps of booking a settle again as held, in the name of `staff`, which also gives
 * provider, player and reason. The second takes the round, bet, bonus leg and currency of the
 * settle with seq `like`. Each returns false if its rule rejects it; the caller then drops its
 * draft. */
bool settle_suspend(struct state *s, const struct command *staff, const struct settle *settle);
bool settle_book_held(struct state *s, const struct command *staff, struct slice id, uint64_t like,
                      int64_t amount_minor);

/* Whether settle_hold_deferred has written the record. */
bool settle_is_automatic(const struct record *r);

/* Holds what the reversals since s->deferred_from have left unpaid. It runs after their command,
 * whose records must be consecutive, and outside any draft. Overwrites s->sealed. */
void settle_hold_deferred(struct state *s);

#endif
