/* A gateway's payment events, and what staff do with unallocated payments. */
#include "tests/model/dialect/payment_event.h"

#include <stdio.h>

#include "tests/model/payment/rules.h"
#include "tests/model/staff/rules.h"
#include "tests/model/shard/rules.h"

int64_t model_remaining(const struct model *m, const struct unallocated *payment)
{
    int64_t minor = 0;

    for (uint64_t seq = payment->seq; seq != 0 && seq <= m->seq; seq++) {
        const struct record *r = &m->records[seq - 1];

        if (r->type == COMMAND_UNALLOCATED && slice_equal(r->gateway, payment->gateway) &&
            slice_equal(r->original, payment->id)) {
            minor += r->credit.kind == ACCOUNT_HOUSE ? r->amount_minor : -r->amount_minor;
        }
    }
    return minor;
}

static struct command native(const struct m_event *e, enum command_type type)
{
    const struct command *c = e->c;

    return (struct command){.type = type,
                            .origin = c->origin,
                            .principal = c->principal,
                            .gateway = c->principal,
                            .id = c->id,
                            .player = c->player,
                            .currency = c->currency,
                            .amount = c->amount,
                            .key = c->key,
                            .reason = c->reason};
}

/* Books a record without a player, and replaces the payment with `next`. */
static enum verdict book_house(struct m_event *e, struct unallocated next, struct slice id,
                               enum account_kind to, int64_t minor, struct slice metadata)
{
    struct account house = {ACCOUNT_HOUSE, slice_of("unallocated")};
    struct account gateway = {ACCOUNT_GATEWAY, next.gateway};
    struct command c = native(e, COMMAND_UNALLOCATED);
    struct deed d = {.c = &c,
                     .own = model_transaction(e->m, next.gateway, slice_of(""), id),
                     .currency = next.currency,
                     .scale = next.scale,
                     .asked = minor,
                     .debit = to == ACCOUNT_HOUSE ? gateway : house,
                     .credit = to == ACCOUNT_HOUSE ? house : gateway};
    wide_sum after =
        (wide_sum)model_remaining(e->m, &next) + (to == ACCOUNT_HOUSE ? minor : -minor);

    if (is_taken(e, id)) {
        return VERDICT_IDEMPOTENCY_CONFLICT;
    }
    if (after < INT64_MIN || after > INT64_MAX) {
        return VERDICT_BALANCE_OVERFLOW;
    }
    c.id = id;
    c.original = next.id;
    c.player = slice_of("");
    c.metadata = metadata;
    model_move(e->m, &d, d.debit, d.credit, minor);
    model_write_down(e->m, &d, VERDICT_APPLIED, &(struct outcome){0});
    model_touch(e->m, e->payment, sizeof *e->payment);
    *e->payment = next;
    return VERDICT_APPLIED;
}

void model_transfer(struct model *m, const struct command *c, struct unallocated *payment,
                    int64_t share_minor, struct slice metadata)
{
    const struct command by_gateway = {.origin = c->origin, .principal = payment->gateway};
    int64_t minor = share_minor - model_remaining(m, payment);
    bool in = minor > 0;

    book_house(&(struct m_event){m, &by_gateway, .payment = payment}, *payment,
               model_numbered_id(m, payment->id, in ? "in" : "out"),
               in ? ACCOUNT_HOUSE : ACCOUNT_GATEWAY, in ? minor : -minor, metadata);
}

static enum verdict set_aside(struct m_event *e, enum verdict cause)
{
    const struct command *c = e->c;
    const struct m_currency *currency = model_currency(e->m, c->currency);
    struct unallocated next = {.gateway = c->principal,
                               .id = c->id,
                               .currency = c->currency,
                               .named_player = c->player,
                               .cause = cause,
                               .scale = currency->scale,
                               .seq = e->m->seq + 1,
                               .at_ms = e->m->clock_ms};
    bool is_free =
        e->m->phase == CLUSTER_OPEN ? cause == VERDICT_UNKNOWN_PLAYER : find(e, c->id) == NULL;
    struct slice id = is_free ? c->id : model_derived_id(e->m, c->id, "unallocated");

    if (!currency->exists) {
        return VERDICT_UNKNOWN_CURRENCY;
    }
    if (decimal_to_minor(c->amount, next.scale, &next.amount_minor) != 0) {
        return VERDICT_BAD_AMOUNT;
    }
    const enum verdict verdict =
        book_house(e, next, id, ACCOUNT_HOUSE, next.amount_minor, slice_of(""));

    if (verdict == VERDICT_APPLIED && e->m->level_10 && c->player.len > 0 &&
        model_player(e->m, c->player)->exists) {
        model_revise(e->m, c->player);
    }
    return verdict;
}

/* The deposit of staff is taken back, and the payment waits. */
static enum verdict replace_payment(struct m_event *e, struct record wrong)
{
    struct command refund = native(e, COMMAND_REFUND);
    struct m_mark mark = model_try(e->m);
    struct outcome o = {0};
    bool followed = false;

    refund.id = model_derived_id(e->m, wrong.id, "replaced");
    refund.original = wrong.id;
    refund.player = wrong.player;
    refund.currency = wrong.currency;
    refund.amount = (struct decimal){wrong.requested_minor, wrong.scale};
    refund.reason = slice_of("The gateway has reported this payment differently.");
    for (uint64_t seq = wrong.seq; wrong.type == COMMAND_DEPOSIT && seq < e->m->seq; seq++) {
        const struct record *r = &e->m->records[seq];

        followed |= slice_equal(r->player, wrong.player) &&
                    slice_equal(r->gateway, wrong.gateway) &&
                    (r->verdict == VERDICT_TOMBSTONE || slice_equal(r->original, wrong.id));
    }
    if (wrong.type == COMMAND_DEPOSIT) {
        model_money(e->m, &refund, &o);
    }
    if (o.verdict != VERDICT_APPLIED ||
        (o.verdict = set_aside(e, VERDICT_IDEMPOTENCY_CONFLICT)) != VERDICT_APPLIED) {
        model_undo(e->m, mark);
        return o.verdict;
    }
    model_keep(e->m);
    *model_has_outcome(e->m, wrong.gateway, refund.id) |= wrong.type == COMMAND_DEPOSIT;
    e->payment->player = followed ? wrong.player : e->payment->player;
    return VERDICT_APPLIED;
}

/* Level 10: the player of a platform's equal deposit under the event's id, or nobody. */
static struct slice reported_player(struct m_event *e)
{
    const struct record *report =
        model_platform_report(e->m, e->c->principal, e->c->id, slice_of(""));
    int64_t minor;

    return e->m->level_10 && report != NULL &&
                   read_amount(e, report->currency, &minor) == VERDICT_APPLIED &&
                   minor == report->requested_minor
               ? report->player
               : slice_of("");
}

static enum verdict receive(struct m_event *e)
{
    const struct record *known = find(e, e->c->id);
    struct command deposit = native(e, COMMAND_DEPOSIT);
    struct outcome o = *e->o;

    if (e->payment->seq != 0) {
        return VERDICT_APPLIED;
    }
    if (known != NULL && !verdict_is_success(known->verdict)) {
        return set_aside(e, known->verdict);
    }
    if (deposit.player.len == 0) {
        deposit.player = known != NULL ? known->player : reported_player(e);
    }
    o.verdict = VERDICT_UNKNOWN_PLAYER;
    if (deposit.player.len > 0) {
        model_money(e->m, &deposit, &o);
    }
    if ((deposit.player.len == 0 || e->m->phase == CLUSTER_OPEN || e->m->call.has_waiver) &&
        (o.verdict == VERDICT_UNKNOWN_PLAYER || (o.has_record && o.verdict != VERDICT_APPLIED))) {
        return set_aside(e, o.verdict);
    }
    if (o.verdict == VERDICT_IDEMPOTENCY_CONFLICT && known != NULL && is_by_staff(e, known)) {
        return replace_payment(e, *known);
    }
    *e->o = o;
    return o.verdict;
}

static enum verdict charge_player(struct m_event *e, enum command_type type, struct slice original)
{
    const struct record *deposit = find_deposit(e, original);
    struct command c = native(e, type);

    if (deposit == NULL) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    if (!slice_equal(deposit->currency, c.currency)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    c.player = deposit->player;
    c.original = original;
    model_money(e->m, &c, e->o);
    return e->o->verdict;
}

static enum verdict charge_house(struct m_event *e, enum command_type type)
{
    struct unallocated next = *e->payment;
    char text[AMOUNT_TEXT_MAX];
    int64_t minor, confirmed;
    enum verdict verdict = read_amount(e, next.currency, &minor);

    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    confirmed = type == COMMAND_REFUND ? smaller(minor, next.unconfirmed_minor) : 0;
    if (next.deposit.len > 0 && minor - confirmed > model_remaining(e->m, &next)) {
        verdict = charge_player(e, type, next.deposit);
        if (!e->m->level_3 || verdict != VERDICT_APPLIED || confirmed == 0) {
            return verdict;
        }
        next.unconfirmed_minor -= confirmed;
        return book_house(e, next, model_numbered_id(e->m, next.id, "reopen"), ACCOUNT_HOUSE,
                          confirmed, model_with_pair(e->m, slice_of(""), "reopens", e->c->id));
    }
    next.unconfirmed_minor -= confirmed;
    money_format(minor, next.scale, text);
    verdict =
        book_house(e, next, e->c->id, ACCOUNT_GATEWAY, minor - confirmed,
                   model_with_pair(e->m, slice_of(""), command_type_name(type), slice_of(text)));
    if (verdict == VERDICT_APPLIED) {
        e->m->notes[e->m->seq - 1].reported_minor = minor;
    }
    return verdict;
}

static struct slice reversal_id(const struct m_event *e)
{
    return model_derived_id(e->m, e->c->id, "reverse");
}

/* A refund that its reversal overtook: what staff have booked for it comes back. */
static enum verdict reopen(struct m_event *e)
{
    struct unallocated next = *e->payment;
    int64_t minor;

    if (read_amount(e, next.currency, &minor) != VERDICT_APPLIED) {
        return VERDICT_APPLIED;
    }
    minor = smaller(minor, next.unconfirmed_minor);
    next.unconfirmed_minor -= minor;
    return book_house(e, next, e->c->id, ACCOUNT_HOUSE, minor,
                      model_with_pair(e->m, slice_of(""), "reopens", e->c->id));
}

static enum verdict take_back(struct m_event *e, enum command_type type)
{
    const struct record *known = find(e, e->c->id);

    if (is_taken(e, reversal_id(e))) {
        return e->m->level_3 && type == COMMAND_REFUND && known == NULL && e->payment->seq != 0
                   ? reopen(e)
                   : VERDICT_APPLIED;
    }
    if (known == NULL) {
        return e->payment->seq != 0 ? charge_house(e, type)
                                    : charge_player(e, type, e->c->original);
    }
    if (known->type == COMMAND_UNALLOCATED || known->verdict == VERDICT_TOMBSTONE) {
        return VERDICT_APPLIED;
    }
    return known->type == type ? charge_player(e, type, known->original)
                               : VERDICT_IDEMPOTENCY_CONFLICT;
}

static enum verdict return_to_house(struct m_event *e, const struct record *charge, struct slice id,
                                    int64_t minor)
{
    struct slice none = slice_of("");
    uint64_t seq = charge->seq;
    enum verdict verdict;

    if (full_amount(e, charge) == 0 || !slice_equal(charge->original, e->payment->id)) {
        return VERDICT_IDEMPOTENCY_CONFLICT;
    }
    verdict = book_house(e, *e->payment, id, ACCOUNT_HOUSE, minor,
                         e->m->level_3 ? model_with_pair(e->m, none, "reverses", e->c->id) : none);
    if (verdict == VERDICT_APPLIED) {
        e->m->notes[e->m->seq - 1].subject_seq = seq;
    }
    return verdict;
}

/* Without an amount, all that is left. `owner` is the charge or, for a tombstone, its deposit. */
enum verdict return_to_player(struct m_event *e, const struct record *owner, struct slice id,
                              int64_t minor)
{
    struct command reversal = native(e, COMMAND_REVERSAL);

    reversal.id = id;
    reversal.original = e->c->id;
    reversal.player = owner->player;
    reversal.currency = owner->currency;
    reversal.amount = (struct decimal){.digits = minor};
    model_reversal(e->m, &reversal, true, e->o);
    return e->o->verdict;
}

static enum verdict reinstate(struct m_event *e)
{
    const struct record *charge = find(e, e->c->id);
    const struct record *owner = charge != NULL ? charge : find_deposit(e, e->c->original);
    struct slice id = reversal_id(e);

    if (is_taken(e, id)) {
        return VERDICT_APPLIED;
    }
    if (charge == NULL && e->payment->seq != 0) {
        return book_house(e, *e->payment, id, ACCOUNT_HOUSE, 0, slice_of(""));
    }
    if (charge != NULL && charge->type == COMMAND_UNALLOCATED) {
        return return_to_house(e, charge, id,
                               full_amount(e, charge) - model_returned(e->m, charge));
    }
    return owner == NULL ? VERDICT_UNKNOWN_TRANSACTION
                         : return_to_player(e, owner, slice_of(""), 0);
}

static enum verdict fail_refund(struct m_event *e)
{
    if (e->payment->seq != 0 && find(e, e->c->id) == NULL) {
        enum verdict verdict = take_back(e, COMMAND_REFUND);

        if (verdict != VERDICT_APPLIED) {
            return verdict;
        }
        *e->o = (struct outcome){.at_ms = e->m->clock_ms};
    }
    return reinstate(e);
}

static enum verdict reinstate_part(struct m_event *e)
{
    const struct record *charge = find(e, e->c->id);
    struct slice id = model_numbered_id(e->m, e->c->id, "part");
    enum verdict verdict;
    int64_t lost, part;

    if (is_taken(e, reversal_id(e)) ||
        (charge != NULL &&
         model_transaction(e->m, charge->principal, charge->player, e->c->id)->rolled_by != 0)) {
        return VERDICT_APPLIED;
    }
    verdict =
        charge == NULL ? VERDICT_UNKNOWN_TRANSACTION : read_amount(e, charge->currency, &lost);
    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    if (charge->type == COMMAND_DEPOSIT) {
        return VERDICT_INVALID_STATE;
    }
    part = full_amount(e, charge) - model_returned(e->m, charge) - lost;
    if (part <= 0) {
        return VERDICT_APPLIED;
    }
    return charge->type == COMMAND_UNALLOCATED ? return_to_house(e, charge, id, part)
                                               : return_to_player(e, charge, id, part);
}

static enum verdict assign(struct m_event *e, struct slice player)
{
    struct unallocated next = *e->payment;
    struct command deposit = native(e, COMMAND_DEPOSIT);
    int64_t minor = model_remaining(e->m, &next);
    struct outcome o = {0};
    struct m_mark mark;

    if (next.player.len > 0 ? !slice_equal(next.player, player) : minor <= 0) {
        return VERDICT_PAYMENT_RESOLVED;
    }
    if (minor <= 0) {
        return VERDICT_APPLIED;
    }
    if (next.player.len == 0 && model_has_rebooked(e->m, &next, player)) {
        return VERDICT_PAYMENT_RESOLVED;
    }
    next.player = deposit.player = player;
    next.deposit = deposit.id = model_numbered_id(e->m, next.id, "assign");
    deposit.currency = next.currency;
    deposit.amount = (struct decimal){minor, next.scale};
    mark = model_try(e->m);
    model_money(e->m, &deposit, &o);
    if (o.verdict != VERDICT_APPLIED) {
        model_undo(e->m, mark);
        return o.verdict;
    }
    model_keep(e->m);
    return book_house(e, next, model_numbered_id(e->m, next.id, "release"), ACCOUNT_GATEWAY, minor,
                      slice_of(""));
}

static enum verdict staff_refund(struct m_event *e)
{
    struct unallocated next = *e->payment;
    int64_t minor = model_remaining(e->m, &next);

    if (minor <= 0) {
        const bool refunded = next.player.len == 0 || next.unconfirmed_minor > 0;

        e->o->replayed = refunded && e->m->level_9;
        return refunded ? VERDICT_APPLIED : VERDICT_PAYMENT_RESOLVED;
    }
    if (next.unconfirmed_minor > INT64_MAX - minor) {
        return VERDICT_BALANCE_OVERFLOW;
    }
    next.unconfirmed_minor += minor;
    return book_house(e, next, model_numbered_id(e->m, next.id, "refund"), ACCOUNT_GATEWAY, minor,
                      slice_of(""));
}

bool model_reopen(struct model *m, const struct command *c, struct outcome *o)
{
    const struct m_transaction *t = model_payment(m, c, c->original, true);
    char suffix[SHORT_ID_MAX];

    if (!m->level_8 || t == NULL || c->player.len > 0 ||
        model_principal(m, c->principal)->role != ROLE_PLATFORM) {
        return false;
    }
    const struct record refund = *model_evidence(m, t);

    snprintf(suffix, sizeof suffix, "refund:%llu", (unsigned long long)refund.seq);
    if (refund.type != COMMAND_UNALLOCATED ||
        !slice_equal(refund.id, model_derived_id(m, refund.original, suffix))) {
        return false;
    }
    const struct command as_gateway = {
        .origin = c->origin, .principal = refund.gateway, .key = c->key, .reason = c->reason};
    const struct table_key key = table_key2(refund.gateway, refund.original);
    const struct slice id = model_derived_id(m, refund.id, "reopen");
    struct m_event e = {m, &as_gateway, o, table_at(&m->unallocated, &key)};
    struct unallocated next = *e.payment;
    const int64_t minor = smaller(refund.amount_minor, next.unconfirmed_minor);
    const int place = model_handover(m, &next)->state;

    if (!is_taken(&e, id)) {
        model_touch(m, e.payment, sizeof next);
        next.unconfirmed_minor -= minor;
        m->call.actor = c->principal;
        o->verdict = minor == 0 || place == HANDOVER_RESERVED || place == HANDOVER_SENT
                         ? VERDICT_INVALID_STATE
                         : book_house(&e, next, id, ACCOUNT_HOUSE, minor,
                                      model_with_pair(m, slice_of(""), "reopens", refund.id));
    }
    if (o->verdict == VERDICT_APPLIED) {
        model_first_answer(m, model_transaction(m, refund.gateway, slice_of(""), id), c->origin, o);
    }
    return true;
}

static enum verdict decide(struct m_event *e)
{
    switch (e->c->payload.base[0]) {
    case PAYMENT_RECEIVED:
        return receive(e);
    case PAYMENT_REFUNDED:
        return take_back(e, COMMAND_REFUND);
    case PAYMENT_DISPUTED:
        return take_back(e, COMMAND_CHARGEBACK);
    case PAYMENT_REINSTATED:
        return reinstate(e);
    case PAYMENT_REFUND_FAILED:
        return fail_refund(e);
    case PAYMENT_PARTLY_REINSTATED:
        return reinstate_part(e);
    case PAYMENT_STAFF_ASSIGN:
        return e->payment->seq == 0 ? VERDICT_UNKNOWN_TRANSACTION : assign(e, e->c->player);
    default:
        return e->payment->seq == 0 ? VERDICT_UNKNOWN_TRANSACTION : staff_refund(e);
    }
}

void decide_and_pass_on(struct model *m, const struct command *c, struct outcome *o)
{
    const struct m_principal *gateway = model_principal(m, c->principal);
    struct table_key key = table_key2(c->principal, c->original.len > 0 ? c->original : c->id);
    struct m_event e = {m, c, o, table_at(&m->unallocated, &key)};
    int64_t before = model_remaining(m, e.payment);

    o->verdict = gateway->role == ROLE_GATEWAY && gateway->policy.ids_scope == IDS_PER_PRINCIPAL
                     ? decide(&e)
                     : VERDICT_UNKNOWN_GATEWAY;
    if (m->level_3 && e.payment->deposit.len > 0 && model_remaining(m, e.payment) > before) {
        *o = (struct outcome){.verdict = VERDICT_APPLIED, .at_ms = m->clock_ms};
        assign(&e, e.payment->player); /* if that is rejected, the money waits for staff */
    }
}
