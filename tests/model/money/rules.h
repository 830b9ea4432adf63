/* The model's rules for funds, bets, wins and their reversals, following
 * docs/concepts/money-laws.md. Conventions are as in records.h. */
#ifndef FLORIN_MODEL_MONEY_RULES_H
#define FLORIN_MODEL_MONEY_RULES_H

#include "tests/model/records.h"

/* funds.c; amounts are in minor units. */
int64_t model_available(struct model *m, struct slice player, struct slice currency);
int64_t model_debt(struct model *m, struct slice player, struct slice currency);
/* The debt that the unheld balance does not cover. */
int64_t model_deficit(struct model *m, struct slice player, struct slice currency);
/* Whether nothing is held and neither side owes anything. */
bool model_is_square(struct model *m, struct slice player, struct slice currency);
int64_t model_owed(const struct record *r); /* the debt that the record added */
/* Plans to pay `to` from what is available, and the rest from debt. */
enum verdict model_take_or_owe(struct model *m, struct deed *d, struct account to);
/* After an applied command's own postings: updates held wins and plans the debt repayment. */
void model_follow_funds(struct model *m, struct deed *d);

/* policies.c */
/* Changes the level 2 fields: all that `c` sets, or none. */
enum verdict model_update_policy(struct model *m, const struct command *c, struct policy *p);
/* The principal's policy as it acts. */
enum shortfall model_shortfall(struct model *m, struct slice principal);
bool model_lacks_session(struct model *m, const struct command *c);
bool model_has_standing_win(struct model *m, const struct record *bet);
/* Whether the record is a bet that settlement "once" allows no further win or rollback for. */
bool model_bet_is_final(struct model *m, const struct record *bet);
bool model_above_max_win(struct model *m, const struct command *c, int64_t minor);
/* The bet that a win names, or else the first bet of its round's current leg, or NULL. */
const struct record *model_stake_of(struct model *m, const struct command *win);
/* Whether a win is held because its provider may not use the currency. */
bool model_is_foreign(struct model *m, const struct command *win);
/* The policy's result for a win or adjustment. Other commands pass. */
enum verdict model_provider_policy(struct model *m, struct deed *d);

/* privacy.c: whether the provider that sent the command may not learn the funds of r's player. */
bool model_hides_funds(struct model *m, const struct record *r, bool is_replay);

/* fees.c: planning also sets m->call. The notes are made once all items have been applied. */
struct m_fees {
    int64_t paid_minor[ITEMS_MAX]; /* by each item, of fees that protection would have stopped */
    wide_sum returnable_minor;     /* the fees of what it rolls back, whose return is not held */
    bool is_unstaked[ITEMS_MAX];   /* a held credit that answers no bet */
};

void model_plan_fees(struct model *m, const struct command *c, struct m_fees *fees);
/* Once is_unstaked is known, and the items have been undone. */
void model_plan_fees_again(struct model *m, const struct command *c, struct m_fees *fees);
void model_note_fees(struct model *m, const struct command *c, const struct m_fees *fees);
bool model_fee_bars_rollback(struct model *m, const struct record *original);

/* What the player paid for the bet when its stake was last taken. */
int64_t model_own_stake(struct model *m, const struct record *bet);

/* undo.c: these plan the postings of a rollback. */
enum verdict model_undo_bet(struct model *m, struct deed *d, const struct record *bet);
enum verdict model_undo_win(struct model *m, struct deed *d, const struct record *win);
enum verdict model_undo_rollback(struct model *m, struct deed *d, const struct record *rollback);
/* Plans to take the stake of a reversed bet again. The caller marks the bet as standing. */
enum verdict model_take_stake(struct model *m, struct deed *d, const struct record *bet);
/* Plans to book a voided win or adjustment again, all of it available. */
enum verdict model_book_again(struct model *m, struct deed *d, const struct record *entry);
/* Whether `r` is one of the rollbacks that keep `original` reversed. */
bool model_keeps_reversed(struct model *m, const struct record *r, const struct record *original);

/* stakes.c. A fate is HOLD_CAUSE_NONE if the stake stands, or if there has been none. */
enum hold_cause model_fate_of(struct model *m, const struct record *bet);
/* The bet of the credit's round, from seq `from` on, that level 10 has rejected or reversed:
 * the newest, or NULL. */
const struct record *model_lost_stake(struct model *m, const struct command *credit, uint64_t from);
/* For a win or settle that names only its round. */
enum hold_cause model_fate_of_round(struct model *m, const struct command *credit);
/* Whether a stake of the round's last play is voided, and staff have voided one at level 10. */
bool model_has_voided_stake(struct model *m, const struct command *win);
enum hold_cause model_fate_of_stake(struct model *m, const struct deed *d); /* for a new win */
/* The stakes of one play, which are among the records from `from` to before `to`. */
struct m_stakes {
    uint64_t from, to;
    unsigned standing, voided, returned;
    bool has_paid; /* a win or settle stands that names no bet */
    bool is_current;
};
/* Whether it was staff who reversed this bet, win or adjustment. */
bool model_is_voided(struct model *m, const struct record *r);
struct m_stakes model_stakes_of_play(struct model *m, const struct record *member);
/* Whether `r` is a bet above zero in the round and currency of `member`. */
bool model_is_stake_beside(const struct record *r, const struct record *member);
/* Whether the void of this bet alone would leave a win without a stake. */
bool model_has_won(struct model *m, const struct record *bet);
/* Whether a win stands that names only this round. */
bool model_has_unnamed_win(struct model *m, struct slice provider, struct slice player,
                           struct slice round);
/* Whether a provider's rollback leaves such a win without a stake, as far as reports can tell. */
bool model_strands_unnamed_win(struct model *m, const struct record *bet);
/* Whether the win of this rejected bet has come first. */
bool model_rejects_paid_bet(struct model *m, const struct deed *d);
/* Whether the rollback leaves the first tombstone for an unknown bet that a standing win names. */
bool model_cancels_paid_bet(struct model *m, const struct deed *d);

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
    int64_t restored_minor; /* of a settle, and available again: it can pay what a bonus takes */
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

/* rounds.c */
/* Whether a win with this bet and kind ends its play. */
bool model_is_result(struct slice bet, enum win_kind kind);
/* Whether a win that overtook the bet stood when the bet arrived. */
bool model_had_early_win(struct model *m, const struct record *bet);
/* Whether a standing win names this bet, which has no record yet. */
bool model_is_overtaken(struct model *m, const struct command *bet);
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
/* Whether a provider's rollback returns the stake of a bet whose win stands. */
bool model_follows_win(struct model *m, const struct deed *d);
/* Before a bet is reinstated: it reopens the round that its refund had left empty. */
void model_rejoin_leg(struct model *m, struct m_round *round, const struct record *bet);

/* correction.c */
/* Before an operation's steps: one of them rolls `original` back. */
void model_expect_rollback(struct model *m, const struct command *c, struct slice original);
/* The win whose place this credit takes, or NULL. */
const struct record *model_corrected(struct model *m, const struct command *credit);
bool model_is_named_like(const struct record *r, const struct command *win);
bool model_has_split(const struct model *m, const struct record *win);
bool model_corrects_earlier_leg(struct model *m, const struct command *win, struct slice round);
/* What a stake of the operation must leave of the cash, and of the room under a loss limit. */
wide_sum model_reserved(struct model *m);
/* Whether the win may correct a result that staff have voided and not released since. */
bool model_corrects_void(struct model *m, const struct command *win);

#endif
