/* The model's rules for feature level 3, following docs/concepts/money-laws.md.
 *
 * Every answer is worked out from the player's records. Amounts are in minor units. Pointers to
 * records are valid until the next record is appended. One thread. */
#ifndef FLORIN_MODEL_LEVEL3_RULES_H
#define FLORIN_MODEL_LEVEL3_RULES_H

#include "tests/model/level2/rules.h"

/* Whether the record was made below level 3. */
static inline bool is_old(const struct model *m, uint64_t seq)
{
    return !m->level_3 || seq <= m->level_2_seq;
}

/* A player's records, newest first; NULL at the end. */
static inline const struct record *newest_of(struct model *m, struct slice player)
{
    uint64_t seq = model_player(m, player)->last_seq;

    return seq == 0 ? NULL : &m->records[seq - 1];
}

static inline const struct record *older_than(const struct model *m, const struct record *r)
{
    return r->previous == 0 ? NULL : &m->records[r->previous - 1];
}

/* Whether the protections of a bet apply to the command. */
static inline bool acts_as_bet(const struct model *m, const struct command *c)
{
    return c->type == COMMAND_BET ||
           (m->level_3 && c->type == COMMAND_ADJUST && c->negative && !m->call.has_fees);
}

/* fees.c: planning also sets m->call. The notes are made once all items have been applied. */
struct m_fees {
    int64_t paid_minor[ITEMS_MAX]; /* by each item, of fees that protection would have stopped */
};

void model_plan_fees(struct model *m, const struct command *c, struct m_fees *fees);
void model_note_fees(struct model *m, const struct command *c, const struct m_fees *fees);
bool model_fee_bars_rollback(struct model *m, const struct record *original);

/* What the player paid for the bet when its stake was last taken. */
int64_t model_own_stake(struct model *m, const struct record *bet);

/* undo.c: these plan the postings of a rollback. */
enum verdict model_undo_bet(struct model *m, struct deed *d, const struct record *bet);
enum verdict model_undo_win(struct model *m, struct deed *d, const struct record *win);
enum verdict model_undo_rollback(struct model *m, struct deed *d, const struct record *rollback);

/* netting.c */
/* The debt that a bet, win or rollback repaid, together with its bonus. */
int64_t model_repaid_by(struct model *m, const struct record *r);
/* Plans to take back what `credit` gave the player, under the provider's shortfall policy. */
enum verdict model_take_credit(struct model *m, struct deed *d, const struct record *credit,
                               int64_t minor);
struct m_claim {
    uint64_t credit_seq;
    int64_t owed_minor, repaid_minor;
    int64_t covered_minor; /* paid without available money */
    int64_t
        settled_minor; /* repaid debt of a settle and its win, whatever is owed; may be negative */
};
enum verdict model_take(struct model *m, struct deed *d, struct m_claim claim);
/* Decides who pays what the deed's bonus takes from a player whose cash changes by `refund_minor`.
 */
enum verdict model_pay_bonus(struct model *m, struct deed *d, int64_t refund_minor,
                             struct m_claim claim);
/* Runs the steps of one operation, which return false at a rejection and undo nothing. From level 3
 * on, they first run as a trial that finds the net shortage. */
bool model_net(struct model *m, struct slice player, bool (*steps)(struct model *m, void *context),
               void *context);

/* settle.c */
void model_settle(struct model *m, const struct command *c, struct outcome *o);
/* Applied, or why c may not act on this round of its provider. */
enum verdict model_guard(struct model *m, const struct command *c, struct slice player,
                         struct slice round);
/* The round's settle at c's provider and in its currency, or NULL. */
const struct record *model_standing_settle(struct model *m, const struct command *c,
                                           struct slice round);
/* Whether the settle was voided in order to be held. */
bool model_is_suspended(struct model *m, const struct record *settle);
/* What the wins other than `without` leave of a settle. Both may be NULL. */
int64_t model_unreplaced(struct model *m, const struct record *settle,
                         const struct record *without);
int64_t model_under_review(struct model *m, const struct record *r);
/* Whether a settle has withheld the credits that should pay this fee. */
bool model_lends_fee(struct model *m, const struct command *c);
/* After the move of a win or a positive adjustment. */
enum verdict model_replace(struct model *m, struct deed *d);
/* Plans the reversal of a settle, or of a win that followed one. */
enum verdict model_undo_settled(struct model *m, struct deed *d, const struct record *original);

/* rebook.c */
/* What the standing wins other than `without` leave of a settle, less what it and its held settles
 * have covered. */
int64_t model_owed_of(struct model *m, const struct record *settle, const struct record *without);
/* After a command: books a held settle for each that its reversals have left unpaid. */
void model_hold_deferred(struct model *m, uint64_t origin);

/* rounds.c */
/* Whether a win that overtook the bet stood when the bet arrived. */
bool model_had_early_win(struct model *m, const struct record *bet);
/* The applied bet of the same player and currency that a win names, or NULL. */
const struct record *model_named_bet(struct model *m, const struct command *win);
const struct record *model_bet_of(struct model *m, const struct record *win);
/* Whether the win is owed for an accepted bet, whatever the session policy. */
bool model_win_is_owed(struct model *m, const struct command *win);
/* Gives a win its round, and rejects it if that is voided or settled for good. */
enum verdict model_check_win_round(struct model *m, struct deed *d);
/* What stands of a round's current leg. All zero if the round opened below level 3. */
struct m_leg {
    uint64_t first_bet;
    unsigned bets;
    wide_sum stake_minor;
    wide_sum gross_minor; /* with the reversed bets */
    bool settled;
};
struct m_leg model_leg(struct model *m, struct slice provider, struct slice player,
                       struct slice round);
/* Before an accepted bet is recorded: it may start a leg and reopen its round. */
void model_join_leg(struct model *m, struct m_round *round, const struct command *bet);
/* If the applied deed is a play's rollback of a round's only result, opens the round. */
bool model_unsettle(struct model *m, const struct deed *d);
/* Before a bet is reinstated: it reopens the round that its refund had left empty. */
void model_rejoin_leg(struct model *m, struct m_round *round, const struct record *bet);

#endif
