/* The link from a win to its bet (feature level 2).
 *
 * A bet's row counts the applied, unreversed wins that settle it. It does so under every policy,
 * and the backfill adds the wins of level 1, so a later switch to `once` covers all of them.
 *
 * From level 3 a win may precede its bet. TABLE_REFERENCE counts such wins under the provider,
 * player, bet and currency, and the bet takes the count when it arrives.
 *
 * Functions return -1 if the replica is broken. Loop thread. */
#ifndef FLORIN_SETTLEMENT_H
#define FLORIN_SETTLEMENT_H

#include "statemachine/state/state.h"

/* Whether a win is the result of play. A prize that names no bet can arrive at any time. */
static inline bool win_settles(const struct record *win)
{
    return win->bet.len > 0 || win->win_kind == WIN_PLAIN || win->win_kind == WIN_FREESPIN;
}

/* 1 if `win` names an applied bet of its player and currency; else 0. For a win from below level 3,
 * the bet must be the earlier one. A win that is being decided has seq 0. */
int settlement_find_bet(const struct state *s, struct id_space ids, const struct record *win,
                        struct entry_ref *bet, struct fault *fault);

/* The same for any record of the ledger: 0 unless it is an applied, unreversed win. */
int settlement_of_record(const struct state *s, struct id_space ids, const struct record *r,
                         struct entry_ref *bet, struct fault *fault);

void settlement_add_win(struct state *s, struct entry_ref *bet);

/* Counts a win whose bet was not found. */
int settlement_add_early_win(struct state *s, const struct record *win, struct fault *fault);
/* The number of unreversed wins that preceded this bet. */
int settlement_early_wins(const struct state *s, const struct record *bet, uint64_t *wins,
                          struct fault *fault);

/* Takes a reversed win off its bet's count, if it was counted. */
int settlement_remove_win(struct state *s, struct id_space ids, const struct record *win,
                          struct fault *fault);

#endif
