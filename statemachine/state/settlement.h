/* The link from a win to its bet (feature level 2). This has nothing to do with a *settle*, which
 * is staff's payment of a missing win.
 *
 * A bet's row counts the applied, unreversed wins that name the bet. Under the policy `settlement:
 * once`, the rules use that count to give a bet only one result. The count is kept under every
 * policy, and the backfill adds the wins of level 1, so an existing provider can be switched to
 * `once`. The switch is rejected until that backfill is complete.
 *
 * An *early* win is one that is applied before its bet. From level 3 on, TABLE_REFERENCE counts
 * early wins under the provider, player, bet and currency, and the bet takes over that count when
 * it is applied.
 *
 * From level 10 on, that table also has each round's newest *lost* stake: a bet above zero that was
 * rejected or reversed. A rejected bet opens no round, so the round's row cannot say that.
 *
 * Functions return -1 if the replica is broken. Loop thread. */
#ifndef FLORIN_SETTLEMENT_H
#define FLORIN_SETTLEMENT_H

#include "statemachine/state/state.h"

/* Whether a win is the result of a bet or round. A promotional or jackpot win that names no bet is
 * not, because it can arrive at any time. */
static inline bool win_settles(const struct record *win)
{
    return win->bet.len > 0 || win->win_kind == WIN_PLAIN || win->win_kind == WIN_FREESPIN;
}

/* Whether the record is a win or loss that only its round links to a stake. A prize has no stake.
 */
static inline bool result_is_unnamed(const struct record *r)
{
    return r->type == COMMAND_WIN && r->bet.len == 0 && r->round.len > 0 &&
           r->win_kind != WIN_PROMO;
}

static inline bool win_is_unnamed(const struct record *r)
{
    return result_is_unnamed(r) && r->amount_minor > 0;
}

/* Whether a win for a whole round was held for a voided stake, which need not be that of the bet
 * that it names. */
static inline bool win_awaits_voided_play(const struct transaction *win)
{
    return win->is_for_round && win->hold_cause == HOLD_CAUSE_STAKE_VOIDED;
}

/* Returns 1 if `win` names an applied bet of its own player and currency, else 0. For a win from
 * below level 3, the bet must also be the earlier record. A win that is still being decided has seq
 * 0. */
[[nodiscard]] int settlement_find_bet(const struct state *s, struct id_space ids,
                                      const struct record *win, struct entry_ref *bet,
                                      struct fault *fault);

/* The same for any record of the ledger: 0 unless it is an applied, unreversed win. */
[[nodiscard]] int settlement_of_record(const struct state *s, struct id_space ids,
                                       const struct record *r, struct entry_ref *bet,
                                       struct fault *fault);

void settlement_add_win(struct state *s, struct entry_ref *bet);

/* Counts a win whose bet was not found. */
[[nodiscard]] int settlement_add_early_win(struct state *s, const struct record *win,
                                           struct fault *fault);
/* The number of unreversed wins that preceded this bet. Its rollback can stand in for it. */
[[nodiscard]] int settlement_early_wins(const struct state *s, const struct record *bet,
                                        uint64_t *wins, struct fault *fault);

/* Takes a reversed win off its bet's count, if it was counted. */
[[nodiscard]] int settlement_remove_win(struct state *s, struct id_space ids,
                                        const struct record *win, struct fault *fault);

void settlement_put_lost_stake(struct state *s, const struct record *bet);
/* The seq of the newest lost stake of the record's round and currency, or 0. */
[[nodiscard]] int settlement_lost_stake(const struct state *s, const struct record *r,
                                        uint64_t *seq, struct fault *fault);

#endif
