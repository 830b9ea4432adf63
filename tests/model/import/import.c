/* Moving in: transactions that another wallet has booked, and the use of limits that it counted. */
#include <sys/param.h>

#include "statemachine/types/import.h"
#include "statemachine/types/zone_rules.h"
#include "tests/model/reopening/rules.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/dialect/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/payment/rules.h"
#include "tests/model/import/rules.h"
#include "tests/model/protection/rules.h"
#include "tests/model/staff/rules.h"

/* One row while it is decided. */
struct m_row {
    struct command c; /* as its counterpart would have sent it on /v1 */
    struct deed d;
    int64_t part_minor; /* of a reversal that returns less than its original took; else 0 */
    struct slice reference;
    struct slice *referenced; /* the id of the bet that has this reference */
};

/* ---- Limits ---- */

/* Whether the period that holds `at_ms` is still running for the player. 0 is no time. */
static bool is_current(struct model *m, const struct command *c, enum limit_period period)
{
    const uint32_t day = zone_rules_day(model_player(m, c->player)->zone_rules, c->until_ms);

    return c->until_ms != 0 && model_period(day, period) ==
                                   model_period(model_today(m, c->player, c->currency), period);
}

static unsigned periods_of_row(struct model *m, const struct command *c)
{
    unsigned periods = 0;

    for (int period = 0; period < LIMIT_PERIODS; period++) {
        for (int kind = 0; kind <= PAID_OUT && is_current(m, c, period); kind++) {
            const bool is_used = kind != LIMIT_NET_DEPOSIT &&
                                 model_counted(m, c->player, c->currency, kind, period) != 0;

            periods |= is_used ? 1U << period : 0;
        }
    }
    return periods;
}

static void add_usage(struct model *m, struct slice player, struct slice currency,
                      enum limit_kind kind, enum limit_period period, int64_t minor)
{
    struct m_brought *brought =
        &model_account(m, player_account(player), currency)->brought[period];
    const uint32_t now = model_period(model_today(m, player, currency), period);

    if (brought->period != now) {
        *brought = (struct m_brought){.period = now};
    }
    brought->minor[kind] += minor;
}

/* Net deposits are deposits less payouts, so they may raise the one and set the other. */
static void raise_usage(struct model *m, const struct command *c, const struct limit_change *name,
                        int64_t minor, int64_t net_before)
{
    const enum limit_kind kind = name->kind == LIMIT_NET_DEPOSIT ? LIMIT_DEPOSIT : name->kind;
    const int64_t before = model_counted(m, c->player, c->currency, kind, name->period);
    const int64_t paid_out = model_counted(m, c->player, c->currency, PAID_OUT, name->period);

    add_usage(m, c->player, c->currency, kind, name->period, MAX(minor - before, 0));
    if (name->kind == LIMIT_NET_DEPOSIT) {
        add_usage(m, c->player, c->currency, PAID_OUT, name->period,
                  MAX(minor, before) - MAX(minor, net_before) - paid_out);
    }
}

static enum verdict check_currency(struct model *m, const struct command *c)
{
    if (!model_currency(m, c->currency)->exists) {
        return VERDICT_UNKNOWN_CURRENCY;
    }
    if (!model_player(m, c->player)->exists) {
        return VERDICT_UNKNOWN_PLAYER;
    }
    return model_allows_currency(model_player(m, c->player), c->currency) ||
                   model_account(m, player_account(c->player), c->currency)->used
               ? VERDICT_APPLIED
               : VERDICT_CURRENCY_MISMATCH;
}

static void open_balance(struct model *m, const struct command *c)
{
    const struct command opening = {COMMAND_OPENING_BALANCE,
                                    .origin = c->origin,
                                    .principal = c->principal,
                                    .id = model_numbered_id(m, c->currency, "usage"),
                                    .player = c->player,
                                    .currency = c->currency,
                                    .key = c->key};
    struct deed d = {&opening,
                     model_transaction(m, c->principal, c->player, opening.id),
                     c->currency,
                     model_currency(m, c->currency)->scale,
                     .debit = {ACCOUNT_HOUSE, slice_of("migration")},
                     .credit = player_account(c->player),
                     .imported = true};

    model_write_down(m, &d, VERDICT_APPLIED, &(struct outcome){0});
}

void model_import_usage(struct model *m, const struct command *c, struct outcome *o)
{
    int64_t minor[LIMIT_CHANGES_MAX], net_before[LIMIT_PERIODS];

    o->verdict = model_currency(m, c->currency)->exists && !model_staff_known(m, c)
                     ? VERDICT_UNKNOWN_PROVIDER
                     : check_currency(m, c);
    if (o->verdict != VERDICT_APPLIED ||
        (o->verdict = model_limits_fit(m, c, minor)) != VERDICT_APPLIED) {
        return;
    }
    if (!model_account(m, player_account(c->player), c->currency)->used) {
        open_balance(m, c);
    }
    for (int period = 0; period < LIMIT_PERIODS; period++) {
        net_before[period] = model_used(m, c->player, c->currency, LIMIT_NET_DEPOSIT, period);
    }
    for (unsigned i = 0; i < c->n_limits; i++) { /* the generator lists net deposits last */
        if (is_current(m, c, c->limits[i].period)) {
            raise_usage(m, c, &c->limits[i], minor[i], net_before[c->limits[i].period]);
        }
    }
}

/* ---- Transactions ---- */

static const struct record *record_of(const struct model *m, const struct m_transaction *t)
{
    return t == NULL || t->seq == 0 ? NULL : &m->records[t->seq - 1];
}

static struct m_transaction *find(struct model *m, const struct m_row *row, struct slice id)
{
    return row->c.gateway.len > 0 ? model_payment(m, &row->c, id, true)
                                  : model_transaction(m, row->c.principal, row->c.player, id);
}

/* The same payment as another sender has booked it, or else the row's own unused transaction. */
static const struct m_transaction *find_other_report(struct model *m, const struct m_row *row)
{
    const struct m_transaction *t = model_rebooked(m, &row->c, row->d.own);

    if (t->seq == 0 && m->level_10) {
        t = model_aliased(m, &row->c);
        if (t == NULL && !model_has_tombstone(m, &row->d)) {
            t = model_counterpart(m, &row->c);
        }
    }
    return t != NULL ? t : row->d.own;
}

/* A row may undo only what the opening balance includes, and what Florin has left standing. */
static enum verdict check_original(const struct model *m, const struct m_row *row,
                                   const struct m_transaction *t)
{
    const struct record *original = record_of(m, t);

    if (!original->imported || (t->rolled_by != 0 && !m->records[t->rolled_by - 1].imported)) {
        return VERDICT_ALREADY_BOOKED;
    }
    return !slice_equal(original->player, row->c.player)       ? VERDICT_PLAYER_MISMATCH
           : !slice_equal(original->currency, row->c.currency) ? VERDICT_CURRENCY_MISMATCH
                                                               : VERDICT_APPLIED;
}

/* It is linked as a play's rollback is, but the old wallet has applied its own policies. */
static enum verdict decide_rollback(struct model *m, struct m_row *row)
{
    const struct m_transaction *t = find(m, row, row->c.original);
    const struct record *original = record_of(m, t);
    struct policy *policy = &model_principal(m, row->c.principal)->policy;
    const struct policy own = *policy;

    if (original != NULL && t->items == 0) { /* else it names an atomic call */
        const enum verdict verdict = check_original(m, row, t);

        if (verdict != VERDICT_APPLIED) {
            return verdict;
        }
        if (row->d.asked != 0 && row->d.asked != original->requested_minor) {
            return VERDICT_BAD_AMOUNT;
        }
    }
    *policy = (struct policy){.shortfall = SHORTFALL_DEBT, .ids_scope = own.ids_scope};
    m->call.flags = PLAY_REVERSES_ROLLBACKS;
    row->d.asked = 0;
    const enum verdict verdict = model_decide_rollback(m, &row->d);

    *policy = own;
    return verdict;
}

static enum verdict decide_charge(struct model *m, struct m_row *row)
{
    const struct m_transaction *t = find(m, row, row->c.original);
    const struct record *deposit = record_of(m, t);
    const enum verdict verdict =
        deposit == NULL ? VERDICT_UNKNOWN_TRANSACTION : check_original(m, row, t);

    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    row->d.deposit_seq = deposit->seq;
    return deposit->type != COMMAND_DEPOSIT ? VERDICT_INVALID_DEPOSIT
           : row->d.asked > INT64_MAX - model_taken_from(m, deposit->seq)
               ? VERDICT_EXCEEDS_DEPOSIT
               : model_take_or_owe(m, &row->d, row->d.credit);
}

static enum verdict decide_reversal(struct model *m, struct m_row *row)
{
    struct m_transaction *t = find(m, row, row->c.original);
    const struct record *charge = record_of(m, t);
    const enum verdict verdict = check_original(m, row, t);
    const int64_t left = charge->requested_minor - model_returned(m, charge);

    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    if (!takes_back_deposit(charge->type) || t->rolled_by != 0) {
        return VERDICT_INVALID_STATE;
    }
    row->d.subject_seq = charge->seq;
    row->d.marks = row->part_minor > 0 ? NULL : t;
    row->d.asked = row->part_minor > 0 ? row->part_minor : left;
    return row->part_minor > left ? VERDICT_BAD_AMOUNT : VERDICT_APPLIED;
}

static bool has_settle(struct model *m, struct slice player, struct slice currency)
{
    const struct record *r = newest_of(m, player);

    while (r != NULL && (r->type != COMMAND_SETTLE || r->verdict != VERDICT_APPLIED ||
                         !slice_equal(r->currency, currency))) {
        r = older_than(m, r);
    }
    return r != NULL;
}

/* A reversal concerns the wallet of its original, even if it names another currency. */
static enum verdict check_wallet(struct model *m, const struct m_row *row)
{
    const struct command *c = &row->c;
    const struct slice currency = c->type == COMMAND_REVERSAL
                                      ? record_of(m, find(m, row, c->original))->currency
                                      : c->currency;

    if (c->gateway.len > 0 && !model_principal(m, c->gateway)->policy.shared_ids) {
        return VERDICT_SHARED_IDS_REQUIRED;
    }
    /* A reversal's id is derived, so a sender's equal id is another one. */
    if ((c->type != COMMAND_REVERSAL && model_has_tombstone(m, &row->d)) ||
        has_settle(m, c->player, currency)) {
        return VERDICT_ALREADY_BOOKED;
    }
    return model_live_bonus(m, c->player, currency) != 0 ? VERDICT_BONUS_ACTIVE : VERDICT_APPLIED;
}

static bool is_voided(struct model *m, const struct command *c, struct slice round)
{
    return model_round(m, c->principal, c->player, round)->voided;
}

static enum verdict decide(struct model *m, struct m_row *row)
{
    const struct command *c = &row->c;
    const struct account player = player_account(c->player);
    const struct account other = {c->gateway.len > 0 ? ACCOUNT_GATEWAY : ACCOUNT_PROVIDER,
                                  c->principal};
    const bool pays = c->type == COMMAND_BET || takes_back_deposit(c->type);
    const struct record *bet = model_named_bet(m, c);

    row->d.currency = c->currency;
    row->d.scale = model_currency(m, c->currency)->scale;
    row->d.debit = pays ? player : other;
    row->d.credit = pays ? other : player;
    row->d.round = c->round.len == 0 && bet != NULL ? bet->round : c->round;
    if (c->type == COMMAND_REVERSAL) {
        return decide_reversal(m, row);
    }
    if (decimal_to_minor(c->amount, row->d.scale, &row->d.asked) != 0 ||
        (row->d.asked == 0 && c->gateway.len > 0)) {
        return VERDICT_BAD_AMOUNT;
    }
    if ((bet != NULL && (!bet->imported || is_voided(m, c, bet->round))) ||
        (c->type != COMMAND_ROLLBACK && is_voided(m, c, c->round))) {
        return VERDICT_ALREADY_BOOKED;
    }
    return c->type == COMMAND_ROLLBACK   ? decide_rollback(m, row)
           : takes_back_deposit(c->type) ? decide_charge(m, row)
                                         : VERDICT_APPLIED;
}

/* A whole reversal is named after its original, and a partial one after its own id. */
static enum verdict name_reversal(struct model *m, struct m_row *row)
{
    const struct record *charge = record_of(m, find(m, row, row->c.original));

    if (charge == NULL) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    if (decimal_to_minor(row->c.amount, charge->scale, &row->part_minor) != 0) {
        return VERDICT_BAD_AMOUNT;
    }
    row->part_minor = row->part_minor == charge->requested_minor ? 0 : row->part_minor;
    if (row->part_minor > 0 && (row->c.id.len == 0 || slice_equal(row->c.id, row->c.original))) {
        return VERDICT_BAD_AMOUNT;
    }
    struct record named = *charge;

    named.id = row->part_minor > 0 ? row->c.id : charge->id;
    struct m_end *end = model_end(m, &named, "reverse");

    row->c.id = slice_of(end->id);
    row->d.own = &end->transaction;
    return slice_equal(charge->player, row->c.player) ? VERDICT_APPLIED
                                                      : VERDICT_UNKNOWN_TRANSACTION;
}

/* Completes the ids that the row names. */
static enum verdict read_row(struct model *m, const struct command *c, struct m_row *row)
{
    const struct import_row payload = import_row_of(c);
    const struct table_key key = table_key3(c->principal, c->player, payload.reference);
    const bool is_payment = c->gateway.len > 0;

    memcpy(&row->c, c, offsetof(struct command, currencies));
    row->c.type = payload.type;
    row->reference = payload.reference;
    row->referenced = table_at(&m->references, &key);
    row->d = (struct deed){.c = &row->c, .imported = true};
    if (payload.type != COMMAND_REVERSAL) {
        row->d.own = model_transaction(m, c->principal, c->player, c->id);
    }
    const struct slice bet = *row->referenced;

    if (model_principal(m, c->principal)->role != (is_payment ? ROLE_GATEWAY : ROLE_PROVIDER)) {
        return is_payment ? VERDICT_UNKNOWN_GATEWAY : VERDICT_UNKNOWN_PROVIDER;
    }
    switch (payload.type) {
    case COMMAND_BET:
        return bet.len == 0 || slice_equal(bet, c->id) ? VERDICT_APPLIED : VERDICT_ALREADY_BOOKED;
    case COMMAND_WIN:
        row->c.bet = bet.len > 0 ? bet : c->bet;
        return row->reference.len > 0 && bet.len == 0 ? VERDICT_UNKNOWN_TRANSACTION
                                                      : VERDICT_APPLIED;
    case COMMAND_ROLLBACK:
        row->c.original = bet.len > 0 ? bet : c->original;
        return VERDICT_APPLIED;
    default:
        return payload.type == COMMAND_REVERSAL ? name_reversal(m, row) : VERDICT_APPLIED;
    }
}

static void book(struct model *m, struct m_row *row, struct outcome *o)
{
    o->verdict = row->c.type == COMMAND_REVERSAL ? VERDICT_APPLIED : check_currency(m, &row->c);
    o->verdict = o->verdict == VERDICT_APPLIED ? check_wallet(m, row) : o->verdict;
    o->verdict = o->verdict == VERDICT_APPLIED ? decide(m, row) : o->verdict;
    if (verdict_is_success(o->verdict)) {
        const unsigned periods = periods_of_row(m, &row->c);

        model_write_down(m, &row->d, o->verdict, o);
        m->notes[m->seq - 1].imported_in = periods;
    }
}

void model_import(struct model *m, const struct command *c, struct outcome *o)
{
    struct m_row row = {0};

    o->verdict = read_row(m, c, &row);
    if (o->verdict != VERDICT_APPLIED) {
        return;
    }
    const struct m_transaction *first = row.d.own;

    if (c->gateway.len > 0 &&
        (row.c.type != COMMAND_REVERSAL ||
         (row.part_minor > 0 && model_principal(m, c->gateway)->policy.shared_ids))) {
        const struct m_transaction *shared = model_payment(m, &row.c, c->id, false);

        first = record_of(m, shared) != NULL ? shared : first;
    }
    if (first->seq == 0 && c->gateway.len > 0 && row.c.type != COMMAND_REVERSAL) {
        first = find_other_report(m, &row);
    }
    if (first->seq == 0) {
        book(m, &row, o);
    } else if (!record_of(m, first)->imported) {
        o->verdict = VERDICT_ALREADY_BOOKED;
    } else if (row.c.type == COMMAND_REVERSAL) { /* a derived id has no content to compare */
        model_first_answer(m, first, c->origin, o);
    } else {
        model_again(m, first, &row.c, o);
    }
    if (verdict_is_success(o->verdict) && row.reference.len > 0 && row.referenced->len == 0) {
        model_touch(m, row.referenced, sizeof *row.referenced);
        *row.referenced = row.c.type == COMMAND_BET ? c->id : c->original;
    }
}
