/* COMMAND_PAYMENT: what a gateway reports after the money has moved. types/dialect/payment.h lists
 * the events.
 *
 * Events may repeat and come in any order, and each counts once:
 *   a payment               a deposit; if that fails, the money is unallocated (unallocated.c)
 *   a refund or chargeback  takes from the player, or from the house's share of an unallocated
 *                           payment
 *   its reversal            returns that money; if it comes first, it bars the refund or chargeback
 *   a partial reversal      returns all but the amount that stays lost
 *
 * An event that precedes its payment is rejected without a record, so that the gateway sends it
 * again. So is a partial reversal that precedes its chargeback.
 *
 * From level 3, an event passes through these layers before `decide` books it. Each layer may
 * replace the event by others:
 * 1. kept.c stores a rejected event, for a gateway that needs an acknowledgement.
 * 2. replace.c undoes what staff have booked wrongly under the event's id.
 * 3. partial_capture.c and refund_cap.c keep refunds from taking more than was paid.
 * 4. outcome.c makes the gateway's outcome of a dispute count over a reversal on /v1.
 * 5. amend.c corrects the amount that a platform has reported.
 *
 * Not every failed deposit becomes unallocated. One with an unknown currency or a bad amount is
 * rejected without a record. While a restored cluster reopens, a deposit that the money rules
 * reject must normally be resent, because the payment was probably credited before the restore. The
 * deposit becomes unallocated if it still fails after staff have given it a waiver
 * (features/reopening/resend.h).
 *
 * A later event of an unallocated payment gets handed_over while the payment is moving to another
 * shard, or has moved there. A later event of an assigned payment gets `merging` while a merge has
 * suspended the player. A gateway whose ids are scoped by player cannot send events at all. */
#include <sys/param.h>

#include "statemachine/rules/book.h"
#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/rules_shard.h"
#include "statemachine/state/hooks.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/dialect/foreign_id.h"

/* ---- Payments ---- */

/* Whether the player has a deposit's money: by its record, or by a merge's decision. */
static bool is_credited(const struct event *e, const struct record *deposit)
{
    return verdict_is_success(deposit->verdict) ||
           hook_amend_deposit(e->state, deposit->seq, &(int64_t){0});
}

/* For an event that names no player: finds the deposit that a platform has reported under the
 * event's id, unless two platforms have done so for different players. A deposit of another amount
 * is no proof of whose payment this is. */
static bool find_platform_report(struct event *e, const struct command *deposit,
                                 struct entry_ref *report)
{
    const struct payment_name name = {deposit->principal, deposit->id, deposit->principal,
                                      .any_reporter = true, .one_player = true};
    const struct record *r = &report->record;
    int64_t minor;

    return !is_legacy(e->state, LEGACY_DOUBLE_REPORTS) &&
           TRY(state_payment, e->state, &name, report) && r->type == COMMAND_DEPOSIT &&
           r->verdict == VERDICT_APPLIED && slice_equal(r->currency, deposit->currency) &&
           decimal_to_minor(deposit->amount, r->scale, &minor) == 0 && minor == r->requested_minor;
}

static void receive(struct event *e)
{
    struct command *deposit = event_begin_step(e, COMMAND_DEPOSIT, e->command->id);
    struct entry_ref known;
    bool found = event_find(e, deposit->id, &known);

    if (e->is_unallocated) {
        event_conclude(e, VERDICT_APPLIED);
        return;
    }
    if (found && !verdict_is_success(known.record.verdict)) {
        if (is_credited(e, &known.record)) {
            event_conclude(e, VERDICT_APPLIED);
        } else {
            unallocated_set_aside(e, known.record.verdict);
        }
        return;
    }
    if (deposit->player.len == 0 && (found || find_platform_report(e, deposit, &known))) {
        deposit->player = id_copy(known.record.player, e->player);
    }
    if (deposit->player.len == 0) {
        unallocated_set_aside(e, VERDICT_UNKNOWN_PLAYER);
        return;
    }
    rules_money(e->state, deposit, e->decision);
    enum verdict verdict = e->decision->verdict;

    if (verdict == VERDICT_IDEMPOTENCY_CONFLICT) {
        replace_payment(e);
        return;
    }
    /* During a reopening, the payment was probably credited before the restore. So a rejection
     * stands until there is a waiver, and does not make the payment unallocated. */
    if (state_is_reopening(e->state) && !mode_lends(e->state)) {
        return;
    }
    if (event_rejected(e) && (verdict_is_recorded(verdict) || verdict == VERDICT_UNKNOWN_PLAYER)) {
        unallocated_set_aside(e, verdict);
    }
}

/* ---- Refunds, chargebacks and their reversal ---- */

bool event_find_deposit(struct event *e, struct slice id, struct entry_ref *deposit)
{
    return event_find(e, id, deposit) && deposit->record.type == COMMAND_DEPOSIT &&
           is_credited(e, &deposit->record);
}

/* Gives the step the player and currency of an applied deposit, or rejects the event. */
static bool adopt_deposit(struct event *e, struct slice id)
{
    struct entry_ref deposit;

    if (!event_find_deposit(e, id, &deposit)) {
        event_conclude(e, VERDICT_UNKNOWN_TRANSACTION);
        return false;
    }
    e->step.player = id_copy(deposit.record.player, e->player);
    e->step.currency = id_copy(deposit.record.currency, e->currency);
    return true;
}

static void take_from_player(struct event *e, enum command_type type, struct slice deposit)
{
    struct command *step = event_begin_step(e, type, e->command->id);

    if (!adopt_deposit(e, deposit)) {
        return;
    }
    if (!slice_equal(step->currency, e->command->currency)) {
        event_conclude(e, VERDICT_CURRENCY_MISMATCH);
        return;
    }
    step->original = deposit;
    step->options = step_of_dialect();
    rules_money(e->state, step, e->decision);
}

bool event_read_amount(struct event *e, struct slice currency, uint8_t scale, int64_t *minor)
{
    if (!slice_equal(currency, e->command->currency)) {
        event_conclude(e, VERDICT_CURRENCY_MISMATCH);
        return false;
    }
    if (decimal_to_minor(e->command->amount, scale, minor) != 0) {
        event_conclude(e, VERDICT_BAD_AMOUNT);
        return false;
    }
    return true;
}

static void give_to_house(struct event *e, struct slice id, int64_t amount_minor, const char *key)
{
    struct metadata_builder metadata = {0};

    if (!is_legacy(e->state, LEGACY_UNLINKED_HOUSE_ENTRIES)) {
        metadata_add(&metadata, slice_of(key), e->command->id);
    }
    unallocated_book(e, id, TO_HOUSE, amount_minor, metadata_packed(&metadata));
}

/* The gateway's refund has been taken from the player in full. Staff had booked `booked_minor` of
 * the same refund from the house's share, so that part returns to the house. */
static void replace_staff_refund(struct event *e, int64_t booked_minor)
{
    const struct command *c = e->command;
    char id[ID_MAX + 1];

    if (booked_minor == 0 || event_rejected(e) ||
        is_legacy(e->state, LEGACY_UNLINKED_HOUSE_ENTRIES)) {
        return;
    }
    NEED(state_unallocated, e->state, c->principal, c->original, &e->payment);
    e->payment.unconfirmed_minor -= booked_minor;
    give_to_house(e, id_for_next_record(e->state, c->original, "reopen", id), booked_minor,
                  UNALLOCATED_REOPENS);
}

/* Books a refund or chargeback of a payment that is or was unallocated. The part that staff have
 * already booked as refunded does not move again. If the payment has been assigned and the house's
 * share is too small, the player pays. Otherwise the house does, and the record keeps the full
 * amount as its only metadata, because its reversal needs that amount. */
static void take_from_house(struct event *e, enum command_type type)
{
    struct unallocated *payment = &e->payment;
    struct metadata_builder metadata = {0};
    int64_t amount_minor, booked_minor = type == COMMAND_REFUND ? payment->unconfirmed_minor : 0;
    char text[AMOUNT_TEXT_MAX];

    if (!event_read_amount(e, payment->currency, payment->scale, &amount_minor)) {
        return;
    }
    if (booked_minor > amount_minor) {
        booked_minor = amount_minor;
    }
    if (payment->deposit.len > 0 && amount_minor - booked_minor > payment->remaining_minor) {
        take_from_player(e, type, payment->deposit);
        replace_staff_refund(e, booked_minor);
        return;
    }
    payment->unconfirmed_minor -= booked_minor;
    money_format(amount_minor, payment->scale, text);
    metadata_add(&metadata, slice_of(command_type_name(type)), slice_of(text));
    unallocated_book(e, e->command->id, TO_GATEWAY, amount_minor - booked_minor,
                     metadata_packed(&metadata));
}

static struct slice reversal_id(const struct event *e, char out[static ID_MAX + 1])
{
    return foreign_id_derive(e->command->id, slice_of("reverse"), out);
}

/* Handles a refund of an unallocated payment that arrives after its own reversal. The reversal had
 * no amount, and so moved nothing. If staff have booked that refund, the amount is known now, and
 * the money returns to the house. */
static void reopen(struct event *e)
{
    struct unallocated *payment = &e->payment;
    struct entry_ref known;
    int64_t amount_minor;

    if (event_find(e, e->command->id, &known) ||
        !event_read_amount(e, payment->currency, payment->scale, &amount_minor)) {
        event_conclude(e, VERDICT_APPLIED);
        return;
    }
    amount_minor = MIN(amount_minor, payment->unconfirmed_minor);
    payment->unconfirmed_minor -= amount_minor;
    give_to_house(e, e->command->id, amount_minor, UNALLOCATED_REOPENS);
}

static bool is_alias(const struct event *e)
{
    const struct id_space ids = {.principal = e->command->principal};

    return TRY(state_alias, e->state, ids, e->command->id, &(struct record){0});
}

/* Handles a refund or chargeback whose id is known already. */
static void take_again(struct event *e, enum command_type type, const struct entry_ref *known)
{
    if (known->transaction.seq == 0 || known->record.type == COMMAND_UNALLOCATED) {
        event_conclude(e, VERDICT_APPLIED);
        return;
    }
    if (known->record.type != type) {
        event_conclude(e, VERDICT_IDEMPOTENCY_CONFLICT);
    } else if (e->is_unallocated && !is_legacy(e->state, LEGACY_NO_MERGES) &&
               slice_equal(known->record.original, e->payment.id) && is_alias(e)) {
        /* A merge has equated the event with a platform's entry. That entry's deposit is not among
         * the gateway's ids, so take_from_player would not find it. */
        event_conclude(e, VERDICT_APPLIED);
    } else {
        take_from_player(e, type, known->record.original); /* a replay, or a conflict */
    }
}

static void take_back(struct event *e, enum command_type type)
{
    char id[ID_MAX + 1];
    struct entry_ref known;

    if (event_is_booked(e, reversal_id(e, id))) {
        if (type == COMMAND_REFUND && e->is_unallocated &&
            !is_legacy(e->state, LEGACY_UNLINKED_HOUSE_ENTRIES)) {
            reopen(e);
        } else {
            event_conclude(e, VERDICT_APPLIED);
        }
    } else if (event_find(e, e->command->id, &known)) {
        take_again(e, type, &known);
    } else if (e->is_unallocated) {
        take_from_house(e, type);
    } else {
        take_from_player(e, type, e->command->original);
    }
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

/* Notes that a part of the event's refund or chargeback has been returned. The record's row counts
 * the reversals on this shard, and a carried entry counts those on all shards. */
static void count_returned(struct event *e, int64_t amount_minor)
{
    const struct command *c = e->command;
    const struct id_space ids = {.principal = c->principal};
    struct carried_entry carried;
    struct transaction row;
    bool found = TRY(state_transaction, e->state, ids, c->id, &row);

    if (found && row.seq != 0 && row.deposit_seq == 0) { /* not a merged player's copy of it */
        row.taken_minor += amount_minor;
        state_put_transaction(e->state, ids, c->id, &row);
    }
    if (TRY(state_carried, e->state, c->principal, c->id, &carried)) {
        carried.entry.returned_minor += amount_minor;
        state_put_carried(e->state, c->principal, &carried);
    }
}

/* Returns `part_minor` of what take_from_house took or, if that is zero, all that is left of it. */
static void return_to_house(struct event *e, struct slice id, const struct entry_ref *taken,
                            int64_t part_minor)
{
    int64_t left_minor = amount_taken(&taken->record) - taken->transaction.taken_minor;
    int64_t amount_minor = part_minor > 0 ? part_minor : left_minor;

    if (!e->is_unallocated || !slice_equal(taken->record.original, e->payment.id) ||
        left_minor < 0) {
        event_conclude(e, VERDICT_IDEMPOTENCY_CONFLICT);
        return;
    }
    give_to_house(e, id, amount_minor, UNALLOCATED_REVERSES);
    if (!event_rejected(e) && !is_legacy(e->state, LEGACY_UNLINKED_HOUSE_ENTRIES)) {
        count_returned(e, amount_minor);
    }
}

struct slice event_returned_id(struct slice id, char out[static ID_MAX + 1])
{
    return foreign_id_derive(id, slice_of("returned"), out);
}

/* Runs the reversal in e->step. If that reverses a platform's entry, its record will not show that
 * the gateway sent it, so a mark notes that. */
static void return_to_player(struct event *e)
{
    const struct command *c = e->command;
    char id[ID_MAX + 1];

    if (!is_legacy(e->state, LEGACY_NO_MERGES) && is_alias(e)) {
        state_put_outcome(e->state, c->principal, event_returned_id(c->id, id));
    }
    rules_reversal(e->state, &e->step, e->decision);
}

static void reinstate(struct event *e)
{
    struct command *step = event_begin_step(e, COMMAND_REVERSAL, slice_of(""));
    char storage[ID_MAX + 1];
    struct slice id = reversal_id(e, storage);
    struct entry_ref taken;

    if (event_is_booked(e, id)) {
        event_conclude(e, VERDICT_APPLIED);
        return;
    }
    bool found = event_find(e, e->command->id, &taken);

    if (found && taken.record.type == COMMAND_UNALLOCATED) {
        return_to_house(e, id, &taken, 0);
    } else if (!found && e->is_unallocated) {
        unallocated_book(e, id, TO_HOUSE, 0, slice_of(""));
    } else if (found || adopt_deposit(e, e->command->original)) {
        step->original = e->command->id;
        step->amount = (struct decimal){0};
        step->options = step_of_dialect();
        return_to_player(e);
    }
}

/* Staff may have booked the refund of an unallocated payment before the gateway reports it. So a
 * failed refund that is still unknown is first booked and then undone. The refund and its failure
 * thus leave the same records in both orders. */
static void fail_refund(struct event *e)
{
    const struct command *c = e->command;
    struct entry_ref known;

    if (e->is_unallocated && !event_find(e, c->id, &known)) {
        take_back(e, COMMAND_REFUND);
        if (event_rejected(e)) {
            return;
        }
        TRY(state_unallocated, e->state, c->principal, c->original, &e->payment);
        event_conclude(e, VERDICT_APPLIED);
    }
    reinstate(e);
}

/* Handles a dispute that was won in part. The event gives the amount that stays lost, and not the
 * amount to return: if 40 of a chargeback of 100 stay lost, 60 return. The event can therefore
 * repeat, be overtaken by a later event, or meet a chargeback that a platform has reported with
 * another amount. */
static void reinstate_part(struct event *e)
{
    char storage[ID_MAX + 1];
    struct entry_ref taken;
    struct command *step;
    int64_t lost_minor;

    if (event_is_booked(e, reversal_id(e, storage))) {
        event_conclude(e, VERDICT_APPLIED);
        return;
    }
    bool found = event_find(e, e->command->id, &taken);

    if (!found || taken.transaction.rolled_by != 0) {
        event_conclude(e, found ? VERDICT_APPLIED : VERDICT_UNKNOWN_TRANSACTION);
        return;
    }
    if (!event_read_amount(e, taken.record.currency, taken.record.scale, &lost_minor)) {
        return;
    }
    if (taken.record.type == COMMAND_DEPOSIT) {
        event_conclude(e, VERDICT_INVALID_STATE);
        return;
    }
    const struct entry_name id = entry_name_of(&taken.record);
    bool decided = taken.record.verdict != VERDICT_APPLIED && hook_is_amended(e->state, id);
    int64_t left_minor = decided ? 0 : event_left_minor(&taken);

    if (left_minor <= lost_minor) {
        hook_limit_charge(e->state, id, lost_minor - left_minor, e->command->origin);
        event_conclude(e, VERDICT_APPLIED);
        return;
    }
    step = event_begin_step(e, COMMAND_REVERSAL,
                            id_for_next_record(e->state, e->command->id, "part", storage));
    if (taken.record.type == COMMAND_UNALLOCATED) {
        return_to_house(e, step->id, &taken, left_minor - lost_minor);
        return;
    }
    step->original = e->command->id;
    step->amount = (struct decimal){left_minor - lost_minor, taken.record.scale};
    step->options = step_of_dialect();
    return_to_player(e);
}

static void decide(struct event *e)
{
    enum payment_event kind = (uint8_t)e->command->payload.base[0];

    switch (kind) {
    case PAYMENT_RECEIVED:
        receive(e);
        return;
    case PAYMENT_REFUNDED:
        take_back(e, COMMAND_REFUND);
        return;
    case PAYMENT_DISPUTED:
        take_back(e, COMMAND_CHARGEBACK);
        return;
    case PAYMENT_REINSTATED:
        reinstate(e);
        return;
    case PAYMENT_REFUND_FAILED:
        fail_refund(e);
        return;
    case PAYMENT_PARTLY_REINSTATED:
        reinstate_part(e);
        return;
    case PAYMENT_STAFF_ASSIGN:
    case PAYMENT_STAFF_REFUND:
        if (!e->is_unallocated) {
            event_conclude(e, VERDICT_UNKNOWN_TRANSACTION);
        } else if (kind == PAYMENT_STAFF_ASSIGN) {
            unallocated_assign(e);
        } else {
            unallocated_refund(e);
        }
        return;
    case PAYMENT_CAPTURED: /* decided by refund_cap.c */
    case PAYMENT_NOTICE:   /* and by kept.c */
        break;
    }
    EXIT_FAIL(e->state, "state machine: a payment event was not validated");
}

static void decide_and_pass_on(struct event *e)
{
    bool assigned = e->is_unallocated && e->payment.player.len > 0;
    int64_t before_minor = e->payment.remaining_minor;

    decide(e);
    if (assigned) {
        unallocated_pass_on(e, before_minor);
    }
}

static void decide_or_amend(struct event *e)
{
    amend_decide(e, decide_and_pass_on);
}

static void decide_outcome(struct event *e)
{
    outcome_decide(e, decide_or_amend);
}

static void decide_capture(struct event *e)
{
    capture_decide(e, decide_outcome);
}

/* A capture books nothing, so staff may use its id for the difference that it reveals. */
static void decide_replacing(struct event *e)
{
    if (e->command->payload.base[0] == PAYMENT_CAPTURED) {
        decide_capture(e);
    } else {
        replace_decide(e, decide_capture);
    }
}

void event_decide_other(const struct event *e, const struct command *c, event_rule *rule)
{
    struct event other = {e->state, c, e->decision, .is_unallocated = false};

    other.is_unallocated =
        TRY(state_unallocated, e->state, c->principal, c->original, &other.payment);
    event_conclude(&other, VERDICT_APPLIED);
    rule(&other);
}

void event_decide_as(const struct event *e, event_rule *rule, struct slice id,
                     enum payment_event kind, struct decimal amount)
{
    const char payload = (char)kind;
    struct command c = *e->command;

    c.id = id;
    c.amount = amount;
    c.payload = (struct slice){&payload, 1};
    event_decide_other(e, &c, rule);
}

/* Whether the event must wait until a merge's decision on its refund or chargeback is reversed
 * (legacy/hooks_merge.h). That holds for every kind of event, because each may change the
 * amount. */
static bool awaits_decision(struct event *e)
{
    struct entry_ref taken;

    if (e->command->original.len == 0 || is_legacy(e->state, LEGACY_NO_MERGES)) {
        return false;
    }
    if (!event_find(e, e->command->id, &taken)) {
        return false;
    }
    return hook_stops_undo(e->state, entry_name_of(&taken.record), &e->decision->verdict);
}

void rules_gateway_event(struct state *s, const struct command *c, struct decision *d)
{
    struct event e = {s, c, d, .is_unallocated = false};
    struct principal gateway;

    if (!TRY(state_principal, s, c->principal, &gateway) || gateway.role != ROLE_GATEWAY ||
        gateway.policy.ids_scope == IDS_PER_PLAYER) {
        event_conclude(&e, VERDICT_UNKNOWN_GATEWAY);
        return;
    }
    e.is_unallocated = TRY(state_unallocated, s, c->principal,
                           c->original.len > 0 ? c->original : c->id, &e.payment);
    if (e.is_unallocated && e.payment.player.len > 0) {
        rules_check_suspension(s, e.payment.player, &d->verdict);
        /* A repeat of the payment itself succeeds all the same, because it changes nothing. The
         * gateway may keep sending it to a stray copy of the player, whose suspension never
         * ends. */
        if (d->verdict == VERDICT_MERGING) {
            if (c->payload.base[0] == PAYMENT_RECEIVED) {
                event_conclude(&e, VERDICT_APPLIED);
            }
            return;
        }
    } else if (e.is_unallocated && c->payload.base[0] != PAYMENT_RECEIVED) {
        int state = TRY(state_handover, s, c->principal, e.payment.id, &(struct handover){0});

        if (state != HANDOVER_NONE && state != HANDOVER_RECEIVED) {
            event_conclude(&e, VERDICT_HANDED_OVER);
            return;
        }
    }
    if (awaits_decision(&e)) {
        return;
    }
    if (!is_legacy(s, LEGACY_DROPS_EVENTS)) {
        kept_decide(&e, decide_replacing);
    } else {
        decide(&e);
    }
}
