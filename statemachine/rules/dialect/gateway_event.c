/* COMMAND_PAYMENT: what a gateway reports after the fact, and the resolution of unallocated
 * payments by staff. See statemachine/types/dialect/payment.h.
 *
 * Events may repeat and come in any order. One that precedes its payment is rejected without a
 * record, so that the gateway sends it again. A reversal that precedes its refund or chargeback
 * bars it. Every record of type `unallocated` names the payment as its original. */
#include "statemachine/rules/book.h"
#include "statemachine/rules/dialect/rules_dialect.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/types/dialect/foreign_id.h"

struct event {
    struct state *state;
    const struct command *command;
    struct decision *decision;
    struct fault *fault;
    bool is_unallocated; /* now or in the past */
    struct unallocated payment;
    struct command step; /* for the ordinary money rules */
    char player[ID_MAX], currency[ID_MAX];
};

enum direction { TO_HOUSE, TO_GATEWAY };

/* Ends the decision with a verdict, or passes on the failure of a look-up. */
static int conclude(struct event *e, int rc, enum verdict verdict)
{
    *e->decision = (struct decision){.verdict = verdict};
    return rc < 0 ? -1 : 0;
}

static bool rejected(const struct event *e)
{
    return !verdict_is_success(e->decision->verdict);
}

/* Also finds what a platform has reported for this gateway. 1, 0 or -1. */
static int find(struct event *e, struct slice id, struct entry_ref *found)
{
    struct payment_name name = {e->command->principal, id, .gateway = e->command->principal};

    return state_payment(e->state, &name, found, e->fault);
}

static int id_taken(struct event *e, struct slice id)
{
    struct id_space ids = {.principal = e->command->principal};
    struct transaction t;

    return state_transaction(e->state, ids, id, &t, e->fault);
}

static struct command *begin_step(struct event *e, enum command_type type, struct slice id)
{
    const struct command *c = e->command;

    command_init(&e->step);
    e->step.type = type;
    e->step.id = id;
    e->step.origin = c->origin;
    e->step.principal = e->step.gateway = c->principal;
    e->step.player = c->player;
    e->step.currency = c->currency;
    e->step.amount = c->amount;
    e->step.key = c->key;
    e->step.reason = c->reason;
    return &e->step;
}

/* Moves money between the gateway and house:unallocated, and stores the payment. That ends the
 * slices of e->payment. */
static int book_house(struct event *e, struct slice id, enum direction direction,
                      int64_t amount_minor, struct slice metadata)
{
    struct unallocated *payment = &e->payment;
    const struct account gateway = {ACCOUNT_GATEWAY, payment->gateway};
    const struct account house = {ACCOUNT_HOUSE, slice_of("unallocated")};
    struct record r = {.type = COMMAND_UNALLOCATED,
                       .principal = payment->gateway,
                       .gateway = payment->gateway,
                       .id = id,
                       .original = payment->id,
                       .currency = payment->currency,
                       .requested_minor = amount_minor,
                       .debit = direction == TO_HOUSE ? gateway : house,
                       .credit = direction == TO_HOUSE ? house : gateway,
                       .key = e->command->key,
                       .reason = e->command->reason,
                       .metadata = metadata};
    int rc = id_taken(e, id);

    if (rc != 0) {
        return conclude(e, rc, VERDICT_IDEMPOTENCY_CONFLICT);
    }
    if (!money_add(payment->remaining_minor, direction == TO_HOUSE ? amount_minor : -amount_minor,
                   &payment->remaining_minor)) {
        return conclude(e, 0, VERDICT_BALANCE_OVERFLOW);
    }
    if (money_book_house(e->state, &r, e->command->origin, e->fault) != 0) {
        return -1;
    }
    state_put_unallocated(e->state, payment);
    return conclude(e, 0, VERDICT_APPLIED);
}

/* ---- Payments ---- */

/* The record takes the payment's id, so that a platform cannot credit it as well, unless a rejected
 * deposit has that id already. */
static int set_aside(struct event *e, enum verdict cause)
{
    const struct command *c = e->command;
    struct currency *currency;
    char derived[ID_MAX + 1];
    struct slice id = verdict_is_recorded(cause)
                          ? foreign_id_derive(c->id, slice_of("unallocated"), derived)
                          : c->id;
    int rc = state_currency(e->state, c->currency, &currency, e->fault);

    if (rc < 1) {
        return conclude(e, rc, VERDICT_UNKNOWN_CURRENCY);
    }
    e->payment = (struct unallocated){.gateway = c->principal,
                                      .id = c->id,
                                      .currency = c->currency,
                                      .named_player = c->player,
                                      .cause = cause,
                                      .scale = currency->scale,
                                      .seq = e->state->seq + 1,
                                      .at_ms = e->state->clock_ms};
    if (decimal_to_minor(c->amount, currency->scale, &e->payment.amount_minor) != 0) {
        return conclude(e, 0, VERDICT_BAD_AMOUNT);
    }
    return book_house(e, id, TO_HOUSE, e->payment.amount_minor, slice_of(""));
}

static int receive(struct event *e)
{
    struct command *deposit = begin_step(e, COMMAND_DEPOSIT, e->command->id);
    enum verdict verdict;
    struct entry_ref known;
    int rc = find(e, deposit->id, &known);

    if (rc < 0 || e->is_unallocated) {
        return conclude(e, rc, VERDICT_APPLIED);
    }
    if (rc == 1 && !verdict_is_success(known.record.verdict)) {
        return set_aside(e, known.record.verdict);
    }
    if (rc == 1 && deposit->player.len == 0) {
        deposit->player = id_copy(known.record.player, e->player);
    }
    if (deposit->player.len == 0) {
        return set_aside(e, VERDICT_UNKNOWN_PLAYER);
    }
    if (rules_money(e->state, deposit, e->decision, e->fault) != 0) {
        return -1;
    }
    verdict = e->decision->verdict;
    return rejected(e) && (verdict_is_recorded(verdict) || verdict == VERDICT_UNKNOWN_PLAYER)
               ? set_aside(e, verdict)
               : 0;
}

/* ---- Refunds, chargebacks and their reversal ---- */

/* Gives the step the player and currency of an applied deposit. 1, 0 or -1. */
static int adopt_deposit(struct event *e, struct slice id)
{
    struct entry_ref deposit;
    int rc = find(e, id, &deposit);

    if (rc < 1 || deposit.record.type != COMMAND_DEPOSIT ||
        deposit.record.verdict != VERDICT_APPLIED) {
        return rc < 0 ? -1 : 0;
    }
    e->step.player = id_copy(deposit.record.player, e->player);
    e->step.currency = id_copy(deposit.record.currency, e->currency);
    return 1;
}

static int take_from_player(struct event *e, enum command_type type, struct slice deposit)
{
    struct command *step = begin_step(e, type, e->command->id);
    int rc = adopt_deposit(e, deposit);

    if (rc < 1) {
        return conclude(e, rc, VERDICT_UNKNOWN_TRANSACTION);
    }
    if (!slice_equal(step->currency, e->command->currency)) {
        return conclude(e, 0, VERDICT_CURRENCY_MISMATCH);
    }
    step->original = deposit;
    step->of_dialect = true;
    return rules_money(e->state, step, e->decision, e->fault);
}

/* The part that staff have booked as refunded does not move again. The record keeps the full
 * amount as its only metadata, for its reversal. */
static int take_from_house(struct event *e, enum command_type type)
{
    struct unallocated *payment = &e->payment;
    struct metadata_builder metadata = {0};
    int64_t amount_minor, booked_minor = type == COMMAND_REFUND ? payment->unconfirmed_minor : 0;
    char text[AMOUNT_TEXT_MAX];

    if (!slice_equal(payment->currency, e->command->currency)) {
        return conclude(e, 0, VERDICT_CURRENCY_MISMATCH);
    }
    if (decimal_to_minor(e->command->amount, payment->scale, &amount_minor) != 0) {
        return conclude(e, 0, VERDICT_BAD_AMOUNT);
    }
    booked_minor = booked_minor < amount_minor ? booked_minor : amount_minor;
    if (payment->deposit.len > 0 && amount_minor - booked_minor > payment->remaining_minor) {
        return take_from_player(e, type, payment->deposit);
    }
    payment->unconfirmed_minor -= booked_minor;
    money_format(amount_minor, payment->scale, text);
    metadata_add(&metadata, slice_of(command_type_name(type)), slice_of(text));
    return book_house(e, e->command->id, TO_GATEWAY, amount_minor - booked_minor,
                      metadata_packed(&metadata));
}

static struct slice reversal_id(const struct event *e, char out[static ID_MAX + 1])
{
    return foreign_id_derive(e->command->id, slice_of("reverse"), out);
}

static int take_back(struct event *e, enum command_type type)
{
    char id[ID_MAX + 1];
    struct entry_ref known;
    int rc = id_taken(e, reversal_id(e, id));

    if (rc != 0) {
        return conclude(e, rc, VERDICT_APPLIED);
    }
    rc = find(e, e->command->id, &known);
    if (rc == 0) {
        return e->is_unallocated ? take_from_house(e, type)
                                 : take_from_player(e, type, e->command->original);
    }
    if (rc < 0 || known.transaction.seq == 0 || known.record.type == COMMAND_UNALLOCATED) {
        return conclude(e, rc, VERDICT_APPLIED);
    }
    if (known.record.type != type) {
        return conclude(e, 0, VERDICT_IDEMPOTENCY_CONFLICT);
    }
    return take_from_player(e, type, known.record.original); /* a replay, or a conflict */
}

/* `taken` is the record of take_from_house, or NULL if there is none yet. */
static int return_to_house(struct event *e, struct slice id, const struct record *taken)
{
    struct slice metadata = taken == NULL ? slice_of("") : taken->metadata, kind, amount;
    int64_t amount_minor = 0;
    bool exact;

    if (taken != NULL && (!e->is_unallocated || !slice_equal(taken->original, e->payment.id) ||
                          !metadata_next(&metadata, &kind, &amount) ||
                          play_amount_to_minor(amount, taken->scale, &amount_minor, &exact) != 0)) {
        return conclude(e, 0, VERDICT_IDEMPOTENCY_CONFLICT);
    }
    return book_house(e, id, TO_HOUSE, amount_minor, slice_of(""));
}

static int reinstate(struct event *e)
{
    struct command *step = begin_step(e, COMMAND_REVERSAL, slice_of(""));
    char storage[ID_MAX + 1];
    struct slice id = reversal_id(e, storage);
    struct entry_ref taken;
    int rc = id_taken(e, id);

    if (rc != 0) {
        return conclude(e, rc, VERDICT_APPLIED);
    }
    rc = find(e, e->command->id, &taken);
    if (rc == 1 && taken.record.type == COMMAND_UNALLOCATED) {
        return return_to_house(e, id, &taken.record);
    }
    if (rc == 0 && e->is_unallocated) {
        return return_to_house(e, id, NULL);
    }
    if (rc == 0) {
        rc = adopt_deposit(e, e->command->original);
    }
    if (rc < 1) {
        return conclude(e, rc, VERDICT_UNKNOWN_TRANSACTION);
    }
    step->original = e->command->id;
    return rules_reversal(e->state, step, e->decision, e->fault);
}

/* ---- Staff ---- */

/* An ordinary deposit, so that limits, exclusions, reports and later chargebacks apply. The house
 * pays the gateway's account the same amount. */
static int assign(struct event *e)
{
    struct unallocated *payment = &e->payment;
    char deposit_id[ID_MAX + 1], release_id[ID_MAX + 1];
    struct command *deposit = begin_step(
        e, COMMAND_DEPOSIT, id_for_next_record(e->state, payment->id, "assign", deposit_id));
    struct draft draft;
    int rc;

    /* A payment has one player, who also bears its refunds and chargebacks. */
    if (payment->player.len > 0 && !slice_equal(payment->player, deposit->player)) {
        return conclude(e, 0, VERDICT_PAYMENT_RESOLVED);
    }
    if (payment->remaining_minor <= 0) {
        return conclude(e, 0, payment->player.len > 0 ? VERDICT_APPLIED : VERDICT_PAYMENT_RESOLVED);
    }
    rc = id_taken(e, deposit->id);
    if (rc != 0) {
        return conclude(e, rc, VERDICT_IDEMPOTENCY_CONFLICT);
    }
    deposit->currency = payment->currency;
    deposit->amount = (struct decimal){payment->remaining_minor, payment->scale};
    payment->player = deposit->player;
    payment->deposit = deposit->id;
    draft_begin(e->state, &draft);
    rc = rules_money(e->state, deposit, e->decision, e->fault);
    if (rc == 0 && !rejected(e)) {
        rc = book_house(e, id_for_next_record(e->state, payment->id, "release", release_id),
                        TO_GATEWAY, payment->remaining_minor, slice_of(""));
    }
    if (rc == 0 && !rejected(e)) {
        draft_keep(e->state);
    } else {
        draft_drop(e->state, &draft);
    }
    return conclude(e, rc, e->decision->verdict);
}

static int refund(struct event *e)
{
    struct unallocated *payment = &e->payment;
    char id[ID_MAX + 1];

    if (payment->remaining_minor <= 0) {
        bool refunded = payment->player.len == 0 || payment->unconfirmed_minor > 0;

        return conclude(e, 0, refunded ? VERDICT_APPLIED : VERDICT_PAYMENT_RESOLVED);
    }
    if (!money_add(payment->unconfirmed_minor, payment->remaining_minor,
                   &payment->unconfirmed_minor)) {
        return conclude(e, 0, VERDICT_BALANCE_OVERFLOW);
    }
    return book_house(e, id_for_next_record(e->state, payment->id, "refund", id), TO_GATEWAY,
                      payment->remaining_minor, slice_of(""));
}

int rules_gateway_event(struct state *s, const struct command *c, struct decision *d,
                        struct fault *fault)
{
    struct event e = {s, c, d, fault, .is_unallocated = false};
    struct principal gateway;
    int rc = state_principal(s, c->principal, &gateway, fault);

    if (rc < 1 || gateway.role != ROLE_GATEWAY || gateway.policy.ids_scope == IDS_PER_PLAYER) {
        return conclude(&e, rc, VERDICT_UNKNOWN_GATEWAY);
    }
    rc = state_unallocated(s, c->principal, c->original.len > 0 ? c->original : c->id, &e.payment,
                           fault);
    if (rc < 0) {
        return -1;
    }
    e.is_unallocated = rc == 1;
    switch ((enum payment_event)c->payload.base[0]) {
    case PAYMENT_RECEIVED:
        return receive(&e);
    case PAYMENT_REFUNDED:
        return take_back(&e, COMMAND_REFUND);
    case PAYMENT_DISPUTED:
        return take_back(&e, COMMAND_CHARGEBACK);
    case PAYMENT_REINSTATED:
        return reinstate(&e);
    case PAYMENT_STAFF_ASSIGN:
        return e.is_unallocated ? assign(&e) : conclude(&e, 0, VERDICT_UNKNOWN_TRANSACTION);
    case PAYMENT_STAFF_REFUND:
        return e.is_unallocated ? refund(&e) : conclude(&e, 0, VERDICT_UNKNOWN_TRANSACTION);
    }
    return fault_set(fault, "state machine: a payment event was not validated");
}
