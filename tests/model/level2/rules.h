/* The model's rules for feature level 2, following docs/concepts and docs/integrating.
 *
 * Where the engine keeps a link or a running total, the model searches the ledger again. Pointers
 * to records are valid until the next record is appended. One thread. */
#ifndef FLORIN_MODEL_LEVEL2_RULES_H
#define FLORIN_MODEL_LEVEL2_RULES_H

#include "tests/model/model.h"

static inline int64_t smaller(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static inline bool ends_round(enum command_type type)
{
    return type == COMMAND_ROUND_CLOSE || type == COMMAND_ROUND_VOID;
}

static inline bool takes_back_deposit(enum command_type type)
{
    return type == COMMAND_CHARGEBACK || type == COMMAND_REFUND;
}

/* Whether the player has a balance in the record's currency from then on. */
static inline bool opens_balance(const struct record *r)
{
    return r->imported || (r->verdict == VERDICT_APPLIED &&
                           (r->amount_minor > 0 || r->type == COMMAND_OPENING_BALANCE ||
                            r->type == COMMAND_BET || r->type == COMMAND_BONUS_GRANT));
}

static inline struct slice provider_of(const struct command *c)
{
    return c->provider.len > 0 ? c->provider : c->principal;
}

/* The transaction of a record whose id a client chose. */
static inline struct m_transaction *transaction_of(struct model *m, const struct record *r)
{
    return model_transaction(m, r->principal, r->player, r->id);
}

/* model_decide.c */
bool model_allows_currency(const struct m_player *p, struct slice currency);

/* model_hold.c: commands that have the derived id ORIGINAL:HOW. */
struct m_end *model_end(struct model *m, const struct record *original, const char *how);
/* Fills *full with `c` and what it inherits from the original. The result points to *full. */
struct deed model_follow_up(const struct command *c, const struct record *original,
                            struct m_end *end, struct command *full);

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

/* payments.c */
/* The transaction's record, or that of its tombstone; NULL for an unused id. */
const struct record *model_evidence(const struct model *m, const struct m_transaction *t);
/* The payment or tombstone that the sender of `c` means by `id`, or NULL. Another principal's is
 * found if the gateway has shared_ids, or with `any_reporter`. */
struct m_transaction *model_payment(struct model *m, const struct command *c, struct slice id,
                                    bool any_reporter);
/* After a restore: the same payment as another principal has booked it, or else `own`. */
const struct m_transaction *model_rebooked(struct model *m, const struct command *c,
                                           const struct m_transaction *own);
/* After a restore: whether the player still has an open payment by a platform's report. */
bool model_has_rebooked(struct model *m, const struct unallocated *payment, struct slice player);
/* What QUERY_TRANSACTION finds; never NULL. */
const struct m_transaction *model_lookup(struct model *m, const struct query *q);
/* For a deed whose id has no record yet. */
bool model_has_tombstone(struct model *m, const struct deed *d);
/* What its refunds and chargebacks have taken and not returned. */
int64_t model_taken_from(struct model *m, uint64_t deposit_seq);
enum verdict model_decide_chargeback(struct model *m, struct deed *d);
/* What has been reversed of a chargeback or refund. */
int64_t model_returned(const struct model *m, const struct record *charge);
/* Whether the gateway has reported how the chargeback ended. */
bool *model_has_outcome(struct model *m, struct slice gateway, struct slice id);
/* With an id and an amount in minor units, it reverses that part. */
void model_reversal(struct model *m, const struct command *c, bool of_dialect, struct outcome *o);

/* policies.c */
/* Changes the level 2 fields: all that `c` sets, or none. */
enum verdict model_update_policy(struct model *m, const struct command *c, struct policy *p);
bool model_lacks_session(struct model *m, const struct command *c);
/* Whether the record is a bet that settlement "once" allows no further win or rollback for. */
bool model_bet_is_final(struct model *m, const struct record *bet);
/* The policy's result for a win or adjustment. Other commands pass. */
bool model_above_max_win(struct model *m, const struct command *c, int64_t minor);
enum verdict model_provider_policy(struct model *m, struct deed *d);

/* staff.c */
bool model_staff_known(struct model *m, const struct command *c);
/* Whether the record is an applied bet, win or held adjustment that is not reversed. */
bool model_stands(struct model *m, const struct record *r);
bool model_win_is_held(struct model *m, const struct record *win);
/* Releases a held win in a trial that is undone. */
void model_try_release(struct model *m, const struct record *win);
void model_review(struct model *m, const struct command *c, struct outcome *o); /* void, release */
/* Appends the rollbacks of a round void: all of them, or none. */
enum verdict model_void_round(struct model *m, const struct command *c);

/* controls.c */
/* The date for the player's limits, and the first day of a period, in days from 1970-01-01. */
uint32_t model_today(struct model *m, struct slice player, struct slice currency);
uint32_t model_period(uint32_t day, enum limit_period period);
enum verdict model_check_controls(struct model *m, const struct command *c);
void model_set_controls(struct model *m, const struct command *c);
enum verdict model_set_password(struct model *m, const struct command *c);

#endif
