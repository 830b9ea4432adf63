/* What the rules of every subject ask of records and commands.
 *
 * Where the engine keeps a link or a running total, the model searches the ledger again. Amounts
 * are in minor units. Pointers to records are valid until the next record is appended. One thread.
 */
#ifndef FLORIN_MODEL_RECORDS_H
#define FLORIN_MODEL_RECORDS_H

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

/* model_decide.c */
bool model_allows_currency(const struct m_player *p, struct slice currency);

/* model_hold.c: commands that have the derived id ORIGINAL:HOW. */
struct m_end *model_end(struct model *m, const struct record *original, const char *how);
/* Fills *full with `c` and what it inherits from the original. The result points to *full. */
struct deed model_follow_up(const struct command *c, const struct record *original,
                            struct m_end *end, struct command *full);

#endif
