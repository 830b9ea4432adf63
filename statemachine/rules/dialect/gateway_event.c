/* COMMAND_PAYMENT: what a gateway reports after the fact. See types/dialect/payment.h.
 *
 * Events may repeat and come in any order. One that precedes its payment is rejected without a
 * record, so that the gateway sends it again, or else kept (kept.c). A reversal that precedes its
 * refund or chargeback bars it. */
#include <sys/param.h>

#include "statemachine/rules/book.h"
#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/decided.h"
#include "statemachine/rules/shard/rules_shard.h"
#include "statemachine/state/reopening/state_reopening.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/dialect/foreign_id.h"

/* ---- Payments ---- */

/* Whether the player has a deposit's money: by its record, or by a merge's decision. 1, 0 or -1. */
static int is_credited(const struct event *e, const struct record *deposit)
{
    return verdict_is_success(deposit->verdict)
               ? 1
               : state_refundable(e->state, deposit->seq, &(int64_t){0}, e->fault);
}

static int receive(struct event *e)
{
    struct command *deposit = event_begin_step(e, COMMAND_DEPOSIT, e->command->id);
    enum verdict verdict;
    struct entry_ref known;
    int rc = event_find(e, deposit->id, &known);

    if (rc < 0 || e->is_unallocated) {
        return event_conclude(e, rc, VERDICT_APPLIED);
    }
    if (rc == 1 && !verdict_is_success(known.record.verdict)) {
        rc = is_credited(e, &known.record);
        return rc != 0 ? event_conclude(e, rc, VERDICT_APPLIED)
                       : unallocated_set_aside(e, known.record.verdict);
    }
    if (rc == 1 && deposit->player.len == 0) {
        deposit->player = id_copy(known.record.player, e->player);
    }
    if (deposit->player.len == 0) {
        return unallocated_set_aside(e, VERDICT_UNKNOWN_PLAYER);
    }
    if (rules_money(e->state, deposit, e->decision, e->fault) != 0) {
        return -1;
    }
    verdict = e->decision->verdict;
    if (verdict == VERDICT_IDEMPOTENCY_CONFLICT) {
        return replace_payment(e);
    }
    if (state_is_reopening(e->state) && !e->state->has_waiver) { /* it was probably credited */
        return 0;
    }
    return event_rejected(e) && (verdict_is_recorded(verdict) || verdict == VERDICT_UNKNOWN_PLAYER)
               ? unallocated_set_aside(e, verdict)
               : 0;
}

/* ---- Refunds, chargebacks and their reversal ---- */

int event_find_deposit(struct event *e, struct slice id, struct entry_ref *deposit)
{
    int rc = event_find(e, id, deposit);

    return rc < 1                                    ? rc
           : deposit->record.type == COMMAND_DEPOSIT ? is_credited(e, &deposit->record)
                                                     : 0;
}

/* Gives the step the player and currency of an applied deposit. 1, 0 or -1. */
static int adopt_deposit(struct event *e, struct slice id)
{
    struct entry_ref deposit;
    int rc = event_find_deposit(e, id, &deposit);

    if (rc < 1) {
        return rc;
    }
    e->step.player = id_copy(deposit.record.player, e->player);
    e->step.currency = id_copy(deposit.record.currency, e->currency);
    return 1;
}

static int take_from_player(struct event *e, enum command_type type, struct slice deposit)
{
    struct command *step = event_begin_step(e, type, e->command->id);
    int rc = adopt_deposit(e, deposit);

    if (rc < 1) {
        return event_conclude(e, rc, VERDICT_UNKNOWN_TRANSACTION);
    }
    if (!slice_equal(step->currency, e->command->currency)) {
        return event_conclude(e, 0, VERDICT_CURRENCY_MISMATCH);
    }
    step->original = deposit;
    step->of_dialect = true;
    return rules_money(e->state, step, e->decision, e->fault);
}

bool event_read_amount(struct event *e, struct slice currency, uint8_t scale, int64_t *minor)
{
    if (!slice_equal(currency, e->command->currency)) {
        event_conclude(e, 0, VERDICT_CURRENCY_MISMATCH);
        return false;
    }
    if (decimal_to_minor(e->command->amount, scale, minor) != 0) {
        event_conclude(e, 0, VERDICT_BAD_AMOUNT);
        return false;
    }
    return true;
}

static int give_to_house(struct event *e, struct slice id, int64_t amount_minor, const char *key)
{
    struct metadata_builder metadata = {0};

    if (e->state->level >= FEATURE_LEVEL_3) {
        metadata_add(&metadata, slice_of(key), e->command->id);
    }
    return unallocated_book(e, id, TO_HOUSE, amount_minor, metadata_packed(&metadata));
}

/* The player pays the whole refund, so the part that staff have booked comes back. */
static int replace_staff_refund(struct event *e, int64_t booked_minor)
{
    const struct command *c = e->command;
    char id[ID_MAX + 1];

    if (booked_minor == 0 || event_rejected(e) || e->state->level < FEATURE_LEVEL_3) {
        return 0;
    }
    if (state_unallocated(e->state, c->principal, c->original, &e->payment, e->fault) != 1) {
        return -1;
    }
    e->payment.unconfirmed_minor -= booked_minor;
    return give_to_house(e, id_for_next_record(e->state, c->original, "reopen", id), booked_minor,
                         UNALLOCATED_REOPENS);
}

/* The part that staff have booked as refunded does not move again. The record keeps the full
 * amount as its only metadata, for its reversal. */
static int take_from_house(struct event *e, enum command_type type)
{
    struct unallocated *payment = &e->payment;
    struct metadata_builder metadata = {0};
    int64_t amount_minor, booked_minor = type == COMMAND_REFUND ? payment->unconfirmed_minor : 0;
    char text[AMOUNT_TEXT_MAX];

    if (!event_read_amount(e, payment->currency, payment->scale, &amount_minor)) {
        return 0;
    }
    booked_minor = booked_minor < amount_minor ? booked_minor : amount_minor;
    if (payment->deposit.len > 0 && amount_minor - booked_minor > payment->remaining_minor) {
        return take_from_player(e, type, payment->deposit) != 0
                   ? -1
                   : replace_staff_refund(e, booked_minor);
    }
    payment->unconfirmed_minor -= booked_minor;
    money_format(amount_minor, payment->scale, text);
    metadata_add(&metadata, slice_of(command_type_name(type)), slice_of(text));
    return unallocated_book(e, e->command->id, TO_GATEWAY, amount_minor - booked_minor,
                            metadata_packed(&metadata));
}

static struct slice reversal_id(const struct event *e, char out[static ID_MAX + 1])
{
    return foreign_id_derive(e->command->id, slice_of("reverse"), out);
}

/* A refund arrives after its reversal, which had no amount. If staff have booked that refund, the
 * money is back. */
static int reopen(struct event *e)
{
    struct unallocated *payment = &e->payment;
    struct entry_ref known;
    int64_t amount_minor;
    int rc = event_find(e, e->command->id, &known);

    if (rc != 0 || !event_read_amount(e, payment->currency, payment->scale, &amount_minor)) {
        return event_conclude(e, rc, VERDICT_APPLIED);
    }
    amount_minor = MIN(amount_minor, payment->unconfirmed_minor);
    payment->unconfirmed_minor -= amount_minor;
    return give_to_house(e, e->command->id, amount_minor, UNALLOCATED_REOPENS);
}

static int take_back(struct event *e, enum command_type type)
{
    char id[ID_MAX + 1];
    struct entry_ref known;
    int rc = event_is_booked(e, reversal_id(e, id));

    if (rc == 1 && type == COMMAND_REFUND && e->is_unallocated &&
        e->state->level >= FEATURE_LEVEL_3) {
        return reopen(e);
    }
    if (rc != 0) {
        return event_conclude(e, rc, VERDICT_APPLIED);
    }
    rc = event_find(e, e->command->id, &known);
    if (rc == 0) {
        return e->is_unallocated ? take_from_house(e, type)
                                 : take_from_player(e, type, e->command->original);
    }
    if (rc < 0 || known.transaction.seq == 0 || known.record.type == COMMAND_UNALLOCATED) {
        return event_conclude(e, rc, VERDICT_APPLIED);
    }
    if (known.record.type != type) {
        return event_conclude(e, 0, VERDICT_IDEMPOTENCY_CONFLICT);
    }
    /* A merge has equated it with a platform's entry, whose deposit the gateway's ids lack. */
    if (e->is_unallocated && e->state->level >= FEATURE_LEVEL_3 &&
        slice_equal(known.record.original, e->payment.id) &&
        (rc = state_alias(e->state, (struct id_space){.principal = e->command->principal},
                          e->command->id, &(struct record){0}, e->fault)) != 0) {
        return event_conclude(e, rc, VERDICT_APPLIED);
    }
    return take_from_player(e, type, known.record.original); /* a replay, or a conflict */
}

/* The full amount of a refund or chargeback; -1 for an `unallocated` record that is neither. */
static int64_t amount_taken(const struct record *r)
{
    struct slice text = metadata_get(r->metadata, command_type_name(COMMAND_REFUND));
    int64_t minor;
    bool exact;

    if (r->type != COMMAND_UNALLOCATED) {
        return r->requested_minor;
    }
    if (text.len == 0) {
        text = metadata_get(r->metadata, command_type_name(COMMAND_CHARGEBACK));
    }
    return text.len > 0 && play_amount_to_minor(text, r->scale, &minor, &exact) == 0 ? minor : -1;
}

int64_t event_left_minor(const struct entry_ref *taken)
{
    return taken->transaction.rolled_by != 0
               ? 0
               : MAX(amount_taken(&taken->record) - taken->transaction.taken_minor, 0);
}

/* A record's row counts this shard's reversals, and a carried entry those of all shards. */
static int count_returned(struct event *e, int64_t amount_minor)
{
    const struct command *c = e->command;
    const struct id_space ids = {.principal = c->principal};
    struct carried_entry carried;
    struct transaction row;
    int rc = state_transaction(e->state, ids, c->id, &row, e->fault);

    if (rc == 1 && row.seq != 0 && row.deposit_seq == 0) { /* not a merged player's copy of it */
        row.taken_minor += amount_minor;
        state_put_transaction(e->state, ids, c->id, &row);
    }
    if (rc >= 0 && (rc = state_carried(e->state, c->principal, c->id, &carried, e->fault)) == 1) {
        carried.entry.returned_minor += amount_minor;
        state_put_carried(e->state, c->principal, &carried);
    }
    return rc < 0 ? -1 : 0;
}

/* Returns a part of what take_from_house took or, with zero, all that is left of it. */
static int return_to_house(struct event *e, struct slice id, const struct entry_ref *taken,
                           int64_t part_minor)
{
    int64_t left_minor = amount_taken(&taken->record) - taken->transaction.taken_minor;
    int64_t amount_minor = part_minor > 0 ? part_minor : left_minor;

    if (!e->is_unallocated || !slice_equal(taken->record.original, e->payment.id) ||
        left_minor < 0) {
        return event_conclude(e, 0, VERDICT_IDEMPOTENCY_CONFLICT);
    }
    if (give_to_house(e, id, amount_minor, UNALLOCATED_REVERSES) != 0) {
        return -1;
    }
    return event_rejected(e) || e->state->level < FEATURE_LEVEL_3 ? 0
                                                                  : count_returned(e, amount_minor);
}

struct slice event_returned_id(struct slice id, char out[static ID_MAX + 1])
{
    return foreign_id_derive(id, slice_of("returned"), out);
}

/* Runs e->step. The reversal of a platform's entry does not tell who has sent it. */
static int return_to_player(struct event *e)
{
    const struct command *c = e->command;
    char id[ID_MAX + 1];
    int rc = e->state->level >= FEATURE_LEVEL_3
                 ? state_alias(e->state, (struct id_space){.principal = c->principal}, c->id,
                               &(struct record){0}, e->fault)
                 : 0;

    if (rc == 1) {
        state_put_outcome(e->state, c->principal, event_returned_id(c->id, id));
    }
    return rc < 0 ? -1 : rules_reversal(e->state, &e->step, e->decision, e->fault);
}

static int reinstate(struct event *e)
{
    struct command *step = event_begin_step(e, COMMAND_REVERSAL, slice_of(""));
    char storage[ID_MAX + 1];
    struct slice id = reversal_id(e, storage);
    struct entry_ref taken;
    int rc = event_is_booked(e, id);

    if (rc != 0) {
        return event_conclude(e, rc, VERDICT_APPLIED);
    }
    rc = event_find(e, e->command->id, &taken);
    if (rc == 1 && taken.record.type == COMMAND_UNALLOCATED) {
        return return_to_house(e, id, &taken, 0);
    }
    if (rc == 0 && e->is_unallocated) {
        return unallocated_book(e, id, TO_HOUSE, 0, slice_of(""));
    }
    if (rc == 0) {
        rc = adopt_deposit(e, e->command->original);
    }
    if (rc < 1) {
        return event_conclude(e, rc, VERDICT_UNKNOWN_TRANSACTION);
    }
    step->original = e->command->id;
    step->amount = (struct decimal){0};
    step->of_dialect = true;
    return return_to_player(e);
}

/* Staff may have booked the refund of an unallocated payment, so the refund is booked before it is
 * undone. Both orders of the two events then leave the same records. */
static int fail_refund(struct event *e)
{
    const struct command *c = e->command;
    struct entry_ref known;
    int rc = e->is_unallocated ? event_find(e, c->id, &known) : 1;

    if (rc == 0) {
        rc = take_back(e, COMMAND_REFUND);
        if (rc != 0 || event_rejected(e)) {
            return rc;
        }
        rc = event_conclude(
            e, state_unallocated(e->state, c->principal, c->original, &e->payment, e->fault),
            VERDICT_APPLIED);
    }
    return rc < 0 ? -1 : reinstate(e);
}

/* The event gives what stays lost. It can therefore repeat, be overtaken by a later one, or meet a
 * chargeback that a platform has reported with another amount. */
static int reinstate_part(struct event *e)
{
    char storage[ID_MAX + 1];
    struct entry_ref taken;
    struct command *step;
    int64_t lost_minor, left_minor;
    int rc = event_is_booked(e, reversal_id(e, storage));

    if (rc != 0) {
        return event_conclude(e, rc, VERDICT_APPLIED);
    }
    rc = event_find(e, e->command->id, &taken);
    if (rc < 1 || taken.transaction.rolled_by != 0) {
        return event_conclude(e, rc, rc == 1 ? VERDICT_APPLIED : VERDICT_UNKNOWN_TRANSACTION);
    }
    if (!event_read_amount(e, taken.record.currency, taken.record.scale, &lost_minor)) {
        return 0;
    }
    if (taken.record.type == COMMAND_DEPOSIT) {
        return event_conclude(e, 0, VERDICT_INVALID_STATE);
    }
    const struct decided_id id = decided_id_of(&taken.record);

    rc = taken.record.verdict == VERDICT_APPLIED ? 0 : decided_find(e->state, id, e->fault);
    left_minor = rc != 0 ? 0 : event_left_minor(&taken);
    if (left_minor <= lost_minor) {
        rc = rc < 0 ? -1
                    : decided_limit_charge(e->state, id, lost_minor - left_minor,
                                           e->command->origin, e->fault);
        return event_conclude(e, rc, VERDICT_APPLIED);
    }
    step = event_begin_step(e, COMMAND_REVERSAL,
                            id_for_next_record(e->state, e->command->id, "part", storage));
    if (taken.record.type == COMMAND_UNALLOCATED) {
        return return_to_house(e, step->id, &taken, left_minor - lost_minor);
    }
    step->original = e->command->id;
    step->amount = (struct decimal){left_minor - lost_minor, taken.record.scale};
    step->of_dialect = true;
    return return_to_player(e);
}

static int decide(struct event *e)
{
    switch ((enum payment_event)e->command->payload.base[0]) {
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
        return e->is_unallocated ? unallocated_assign(e)
                                 : event_conclude(e, 0, VERDICT_UNKNOWN_TRANSACTION);
    case PAYMENT_STAFF_REFUND:
        return e->is_unallocated ? unallocated_refund(e)
                                 : event_conclude(e, 0, VERDICT_UNKNOWN_TRANSACTION);
    case PAYMENT_CAPTURED: /* decided by refund_cap.c */
    case PAYMENT_NOTICE:   /* and by kept.c */
        break;
    }
    return fault_set(e->fault, "state machine: a payment event was not validated");
}

static int decide_and_pass_on(struct event *e)
{
    bool assigned = e->is_unallocated && e->payment.player.len > 0;
    int64_t before_minor = e->payment.remaining_minor;
    int rc = decide(e);

    return rc == 0 && assigned ? unallocated_pass_on(e, before_minor) : rc;
}

static int decide_or_amend(struct event *e)
{
    return amend_decide(e, decide_and_pass_on);
}

static int decide_outcome(struct event *e)
{
    return outcome_decide(e, decide_or_amend);
}

static int decide_capture(struct event *e)
{
    return capture_decide(e, decide_outcome);
}

/* A capture books nothing, so staff may use its id for the difference that it reveals. */
static int decide_replacing(struct event *e)
{
    return e->command->payload.base[0] == PAYMENT_CAPTURED ? decide_capture(e)
                                                           : replace_decide(e, decide_capture);
}

int event_decide_other(const struct event *e, const struct command *c, event_rule *rule)
{
    struct event other = {e->state, c, e->decision, e->fault, .is_unallocated = false};
    int rc = state_unallocated(e->state, c->principal, c->original, &other.payment, e->fault);

    other.is_unallocated = rc == 1;
    return event_conclude(&other, rc, VERDICT_APPLIED) != 0 ? -1 : rule(&other);
}

int event_decide_as(const struct event *e, event_rule *rule, struct slice id,
                    enum payment_event kind, struct decimal amount)
{
    const char payload = (char)kind;
    struct command c = *e->command;

    c.id = id;
    c.amount = amount;
    c.payload = (struct slice){&payload, 1};
    return event_decide_other(e, &c, rule);
}

/* Any event of a refund or chargeback may change its amount. 1, 0 or -1. */
static int awaits_decision(struct event *e)
{
    struct entry_ref taken;
    int rc = e->command->original.len > 0 && e->state->level >= FEATURE_LEVEL_3
                 ? event_find(e, e->command->id, &taken)
                 : 0;

    return rc < 1 ? rc
                  : decided_stops(e->state, decided_id_of(&taken.record), &e->decision->verdict,
                                  e->fault);
}

int rules_gateway_event(struct state *s, const struct command *c, struct decision *d,
                        struct fault *fault)
{
    struct event e = {s, c, d, fault, .is_unallocated = false};
    struct principal gateway;
    int rc = state_principal(s, c->principal, &gateway, fault);

    if (rc < 1 || gateway.role != ROLE_GATEWAY || gateway.policy.ids_scope == IDS_PER_PLAYER) {
        return event_conclude(&e, rc, VERDICT_UNKNOWN_GATEWAY);
    }
    rc = state_unallocated(s, c->principal, c->original.len > 0 ? c->original : c->id, &e.payment,
                           fault);
    if (rc < 0) {
        return -1;
    }
    e.is_unallocated = rc == 1;
    if (e.is_unallocated && e.payment.player.len > 0) {
        rc = rules_check_suspension(s, e.payment.player, &d->verdict, fault);
        if (rc != 0 || d->verdict == VERDICT_MERGING) { /* a resend may reach a stray for good */
            return c->payload.base[0] == PAYMENT_RECEIVED ? event_conclude(&e, rc, VERDICT_APPLIED)
                                                          : rc;
        }
    } else if (e.is_unallocated && c->payload.base[0] != PAYMENT_RECEIVED) {
        rc = state_handover(s, c->principal, e.payment.id, &(struct handover){0}, fault);
        if (rc != HANDOVER_NONE && rc != HANDOVER_RECEIVED) {
            return event_conclude(&e, rc, VERDICT_HANDED_OVER);
        }
    }
    if ((rc = awaits_decision(&e)) != 0) {
        return rc < 0 ? -1 : 0;
    }
    return s->level >= FEATURE_LEVEL_3 ? kept_decide(&e, decide_replacing) : decide(&e);
}
