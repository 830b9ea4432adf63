/* Adopts the records of a payment that has been unallocated on either copy's shard.
 *
 * Such records cannot be adopted one by one. Suppose that a gateway reports a payment of 100 and a
 * refund of 30. A shard that credits the player at once has a deposit of 100 and a refund of 30. On
 * a shard where the payment is unallocated, the house pays the refund, and staff later assign a
 * deposit of 70. The records differ, but the gateway's events are the same.
 *
 * The merge therefore rebuilds the gateway's events from the stray's records, and decides them
 * again at the owner, where each event counts once. What is left of the payment is then assigned to
 * the player. */
#include <limits.h>

#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/features/reopening/reopening.h"
#include "statemachine/state/state_kept.h"
#include "statemachine/types/dialect/foreign_id.h"

#define REVERSE_SUFFIX ":reverse"

static struct command event_of(const struct adoptee *a, struct slice id)
{
    const struct record *r = a->record;

    return (struct command){COMMAND_PAYMENT,         a->step.origin, r->gateway,         id,
                            .currency = r->currency, .key = r->key,  .reason = r->reason};
}

/* Decides one event of the payment at the owner, and sets a->decision. Does nothing if a->decision
 * is already a rejection. */
static void send_event(struct adoptee *a, enum payment_event kind, struct slice id, int64_t minor)
{
    const char payload = (char)kind;
    struct command c = event_of(a, id);

    if (!verdict_is_success(a->decision.verdict)) {
        return;
    }
    c.payload = (struct slice){&payload, 1};
    c.amount = (struct decimal){minor, a->record->scale};
    if (kind == PAYMENT_STAFF_ASSIGN) {
        c.player = a->record->player;
    } else if (kind != PAYMENT_RECEIVED) {
        c.original = a->context->payment;
    }
    a->decision = (struct decision){.verdict = VERDICT_APPLIED};
    if (kind == PAYMENT_REINSTATED || kind == PAYMENT_PARTLY_REINSTATED) {
        decided_run(rules_gateway_event, a->state, &c, &a->decision);
    } else {
        rules_gateway_event(a->state, &c, &a->decision);
    }
}

/* Whether a platform's entry under `id` is the same refund or chargeback as the gateway's. If staff
 * have said that the two senders' payments are one, the id and type are enough. Otherwise the entry
 * must be against the gateway's own deposit, have the same amount, and not have been reversed. */
static bool is_echoed(const struct adoptee *a, enum command_type type, struct slice id,
                      int64_t minor)
{
    const struct id_space ids = {.principal = a->record->gateway};
    struct entry_ref taken;
    struct record deposit;

    if (!merge_find_platforms(a, id, &taken) || taken.transaction.deposit_seq == 0 ||
        taken.record.type != type) {
        return false;
    }
    if (TRY(state_alias, a->state, ids, a->context->payment, &deposit) || merge_was_taken_back(a)) {
        return true;
    }
    TRY(state_record, a->state, taken.transaction.deposit_seq, &deposit);
    return slice_equal(deposit.principal, ids.principal) && taken.record.requested_minor == minor &&
           event_left_minor(&taken) == minor;
}

/* Sends the event of a refund or chargeback, unless the player has already paid it. The player may
 * have done so by a platform's report, which the event would no longer find once the house has the
 * id, so the two are equated first. They stay apart if the stray has both reports, because the
 * owner then needs both. */
static void send_take_back(struct adoptee *a, enum command_type type, struct slice id,
                           int64_t minor, bool has_twin)
{
    const struct command c = event_of(a, id);
    struct event e = {a->state, .command = &c};
    struct entry_ref own;

    if (!a->adoption.is_distinct && !has_twin && is_echoed(a, type, id, minor)) {
        merge_equate_entry(a, id);
    }
    if (event_find(&e, id, &own) && own.record.type == type && own.transaction.deposit_seq != 0 &&
        own.record.requested_minor == minor &&
        slice_equal(own.record.original, a->context->payment)) {
        return;
    }
    send_event(a, type == COMMAND_REFUND ? PAYMENT_REFUNDED : PAYMENT_DISPUTED, id, minor);
}

/* Whether a house entry stands for a refund or chargeback. Gives its type and amount. */
static bool read_entry(struct handover_entry entry, uint8_t scale, enum command_type *type,
                       int64_t *minor)
{
    const bool is_refund = metadata_get(entry.metadata, command_type_name(COMMAND_REFUND)).len > 0;
    bool exact;

    *type = is_refund ? COMMAND_REFUND : COMMAND_CHARGEBACK;
    struct slice amount = metadata_get(entry.metadata, command_type_name(*type));

    return play_amount_valid(amount) && play_amount_to_minor(amount, scale, minor, &exact) == 0;
}

/* Sends the gateway's events that one entry of the house stands for. An entry that staff or a
 * handover have made stands for none. */
static void send_entry(struct adoptee *a, struct handover_entry entry, bool has_twin)
{
    struct slice stem = {entry.id.base, entry.id.len - strlen(REVERSE_SUFFIX)};
    enum command_type type;
    int64_t minor;

    if (!read_entry(entry, a->record->scale, &type, &minor)) {
        if (entry.id.len > strlen(REVERSE_SUFFIX) &&
            memcmp(stem.base + stem.len, REVERSE_SUFFIX, strlen(REVERSE_SUFFIX)) == 0) {
            send_event(a, PAYMENT_REINSTATED, stem, 0);
        }
        return;
    }
    int64_t lost_minor = entry.returned_minor < minor ? minor - entry.returned_minor : 0;

    if (has_twin) {
        merge_separate_entry(a, entry.id, &lost_minor);
    }
    send_take_back(a, type, entry.id, minor, has_twin);
    if (lost_minor == 0) {
        send_event(a, PAYMENT_REINSTATED, entry.id, 0);
    } else if (lost_minor != minor) {
        send_event(a, PAYMENT_PARTLY_REINSTATED, entry.id, lost_minor);
    }
}

/* Sends the events of all of the house's entries. If the owner rejects an event, the record is left
 * to staff, but the other events are still sent. */
static void send_entries(struct adoptee *a)
{
    struct cursor in = cursor_of(a->context->entries.base, a->context->entries.len);
    struct cursor twins = cursor_of(a->context->twins.base, a->context->twins.len);
    enum verdict verdict = a->decision.verdict;

    while (in.left > 0) {
        a->decision = (struct decision){.verdict = VERDICT_APPLIED};
        send_entry(a, handover_entry_take(&in), cursor_u8(&twins) != 0);
        if (!verdict_is_success(a->decision.verdict)) {
            verdict = a->decision.verdict;
        }
    }
    a->decision = (struct decision){.verdict = verdict};
}

void merge_reject_entries(struct adoptee *a)
{
    const struct merge_record *context = a->context;
    const struct record *deposit = a->record;
    struct record r = {.principal = deposit->gateway,
                       .gateway = deposit->gateway,
                       .player = deposit->player,
                       .currency = deposit->currency,
                       .scale = deposit->scale,
                       .original = context->payment,
                       .debit = {ACCOUNT_PLAYER, deposit->player},
                       .credit = {ACCOUNT_GATEWAY, deposit->gateway},
                       .at_ms = deposit->at_ms};
    struct adoptee entry = {a->state, &r, .step.origin = a->step.origin};

    /* If the owner's house has the payment, the gateway's events go to the house and cannot reach
     * the player. */
    if (TRY(state_unallocated, a->state, r.gateway, context->payment, &(struct unallocated){0})) {
        return;
    }
    for (struct cursor in = cursor_of(context->entries.base, context->entries.len); in.left > 0;) {
        const struct handover_entry borne = handover_entry_take(&in);

        r.id = borne.id;
        if (read_entry(borne, r.scale, &r.type, &r.requested_minor)) {
            merge_reject(&entry);
        }
    }
}

struct slice merge_replaced_id(const struct record *r)
{
    char id[ID_MAX + 1];
    bool undoes = r->type == COMMAND_REVERSAL ||
                  (r->type == COMMAND_REFUND &&
                   slice_equal(r->id, foreign_id_derive(r->original, slice_of("replaced"), id)));

    return undoes ? r->original : r->id;
}

static bool is_by_staff(const struct record *own)
{
    return own->actor.len > 0 && own->type != COMMAND_UNALLOCATED;
}

static bool has_same_money(const struct record *own, const struct record *r, int64_t minor)
{
    return slice_equal(own->player, r->player) && slice_equal(own->currency, r->currency) &&
           own->requested_minor == minor;
}

bool merge_is_superseded(struct adoptee *a)
{
    const struct record *r = a->record;
    struct command c = event_of(a, r->id);
    struct event e = {a->state, .command = &c};
    struct entry_ref own;

    if (a->context->replaced) {
        c.id = merge_replaced_id(r);
    } else if (r->gateway.len == 0 || !foreign_id_strip(&c.id, slice_of("rest"))) {
        return false;
    }
    if (!event_find(&e, c.id, &own)) {
        /* A payment that was handed to the owner has no record under its id. */
        return TRY(state_unallocated, a->state, r->gateway, c.id, &e.payment) ||
               (a->context->replaced && merge_has_platforms_deposit(a, c.id));
    }
    if (is_by_staff(&own.record)) {
        return a->context->replaced && !has_same_money(&own.record, r, r->requested_minor);
    }
    return a->context->replaced || own.record.type == COMMAND_UNALLOCATED ||
           slice_equal(own.record.principal, r->gateway);
}

/* The owner has a transaction under the payment's id. Succeeds if that is the player's deposit of
 * this same payment. Otherwise the gateway's payment replaces it if it is an entry by staff, and is
 * rejected if it is not. */
static void match_entry(struct adoptee *a, struct event *e, const struct record *own, int64_t minor)
{
    const char kind = PAYMENT_RECEIVED;
    struct command c = *e->command;
    struct event received = {a->state, &c, &a->decision, .is_unallocated = false};

    if (!TRY(state_is_replaced, a->state, c.principal, c.id) && own->type == COMMAND_DEPOSIT &&
        has_same_money(own, a->record, minor)) {
        event_conclude(e, VERDICT_APPLIED);
        return;
    }
    c.payload = (struct slice){&kind, 1};
    c.amount = (struct decimal){minor, a->record->scale};
    event_conclude(e, VERDICT_PAYMENT_RESOLVED);
    replace_payment(&received);
}

/* Makes sure that the owner has the payment and that it can go to this player, or else rejects the
 * event. Afterwards, e->payment is valid if e->is_unallocated. */
static void claim_payment(struct adoptee *a, struct event *e)
{
    const struct record *r = a->record;
    const int64_t amount_minor = merge_reported_minor(a);
    struct entry_ref deposit;
    const bool is_taken = !e->is_unallocated && event_find(e, e->command->id, &deposit) &&
                          verdict_is_success(deposit.record.verdict);

    if (is_taken) {
        match_entry(a, e, &deposit.record, amount_minor);
    } else if (!e->is_unallocated) {
        send_event(a, PAYMENT_RECEIVED, e->command->id, amount_minor);
    }
    e->is_unallocated = TRY(state_unallocated, a->state, r->gateway, e->command->id, &e->payment);
    if (!e->is_unallocated && is_taken) {
        return;
    }
    if (!e->is_unallocated || e->payment.amount_minor != amount_minor ||
        !slice_equal(e->payment.currency, r->currency) ||
        (e->payment.player.len > 0 ? !slice_equal(e->payment.player, r->player)
                                   : e->payment.unconfirmed_minor > 0)) {
        event_conclude(e, VERDICT_PAYMENT_RESOLVED);
    } else if (e->payment.player.len == 0) {
        handover_recall(e, r->player);
    }
}

/* After a rejection: whether the player does have the payment, but with another amount. Staff then
 * decide only the amount, so the payment's refunds and disputes are adopted as usual. */
static bool differs_in_amount(const struct adoptee *a, struct event *e)
{
    struct entry_ref own;

    return !e->is_unallocated && event_find_deposit(e, e->command->id, &own) &&
           slice_equal(own.record.player, a->record->player) &&
           slice_equal(own.record.currency, a->record->currency);
}

static void adopt_deposit(struct adoptee *a, struct event *e)
{
    const struct merge_record *context = a->context;
    struct state *s = a->state;

    if (context->payment_minor > 0) {
        a->adoption.deposit = a->record->id;
    }
    /* The actor and approver of the assignment are cleared for now, or the gateway's events would
     * be recorded as entries by staff. */
    const struct approved_by *approved = s->approved;

    s->actor = slice_of(NULL);
    s->approved = NULL;
    claim_payment(a, e);
    if (!event_rejected(e) || differs_in_amount(a, e)) {
        send_entries(a);
    }
    s->actor = a->record->actor;
    s->approved = approved;
    if (e->is_unallocated) {
        send_event(a, PAYMENT_STAFF_ASSIGN, context->payment, 0);
    }
}

/* Adopts a refund or chargeback, and returns as merge_adopt_payment does. Its deposit may have
 * another id at the owner, so a->step.original may be changed. */
static bool adopt_take_back(struct adoptee *a, struct event *e)
{
    const struct record *r = a->record;
    const struct payment_name name = {r->principal, r->original, r->gateway, r->player,
                                      .any_reporter = true};
    struct entry_ref found;
    struct slice id = r->id;
    bool is_renamed = foreign_id_strip(&id, slice_of("gateway")); /* see dialect/replace.c */

    if (is_renamed && event_find(e, id, &found) && is_by_staff(&found.record) &&
        found.transaction.rolled_by != 0) {
        id = r->id; /* the entry by staff has been replaced at the owner too */
    }
    if (e->is_unallocated && event_find(e, r->id, &found)) { /* the house may have borne it */
        return found.record.type == COMMAND_UNALLOCATED;
    }
    if ((e->is_unallocated || is_renamed) && slice_equal(r->principal, r->gateway) &&
        r->metadata.len == 0) {
        enum payment_event kind = r->type == COMMAND_REFUND ? PAYMENT_REFUNDED : PAYMENT_DISPUTED;

        send_event(a, kind, id, r->requested_minor);
        return true;
    }
    if (!TRY(state_payment, a->state, &name, &found) || found.record.type != COMMAND_DEPOSIT ||
        (e->is_unallocated && found.record.verdict != VERDICT_APPLIED &&
         slice_equal(found.record.principal, r->gateway))) {
        a->step.original =
            e->is_unallocated ? id_copy(e->payment.deposit, a->deposit) : a->context->payment;
    }
    return false;
}

/* Adopts a reversal, and returns as merge_adopt_payment does. The id of a partial reversal was made
 * by its shard, so the two copies' ids cannot be compared. It is adopted as the gateway's event
 * instead, which states the total that stays lost. */
static bool adopt_reversal(struct adoptee *a, struct event *e)
{
    const struct record *r = a->record;
    struct entry_ref taken;
    int64_t lost_minor = a->context->lost_minor;
    struct slice id = r->original;
    bool is_renamed = foreign_id_strip(&id, slice_of("gateway"));

    /* On the stray, the gateway's event has found the platform's chargeback under the gateway's id.
     * It must find that chargeback here too. */
    if (lost_minor > 0 && !slice_equal(r->principal, r->gateway)) {
        merge_equate_entry(a, id);
    }
    const bool is_players = !e->is_unallocated || (event_find(e, r->original, &taken) &&
                                                   taken.record.type != COMMAND_UNALLOCATED);

    if (lost_minor == 0 && !is_renamed && is_players) {
        return false;
    }
    send_event(a, lost_minor > 0 ? PAYMENT_PARTLY_REINSTATED : PAYMENT_REINSTATED, id, lost_minor);
    return true;
}

/* Whether the record's id is one of its gateway's. */
static bool has_gateways_id(const struct adoptee *a)
{
    const struct record *r = a->record;
    struct principal gateway;

    if (!TRY(state_principal, a->state, r->gateway, &gateway)) {
        return false;
    }
    return (gateway.policy.shared_ids && !a->adoption.is_distinct) ||
           slice_equal(r->principal, r->gateway);
}

/* Adopts the tombstone of a reversal that arrived before its refund or chargeback, and so names no
 * payment. If the owner's house has paid that refund, the reversal is sent as an event of the
 * refund's payment. Returns as merge_adopt_payment does. */
static bool adopt_tombstone(struct adoptee *a)
{
    const struct record *r = a->record;
    const struct payment_name name = {r->gateway, r->original, .gateway = r->gateway};
    struct merge_record context = *a->context;
    const struct merge_record *given = a->context;
    struct carried_entry carried;
    struct entry_ref taken;

    if (!TRY(state_carried, a->state, r->gateway, r->original, &carried)) {
        if (!TRY(state_payment, a->state, &name, &taken) ||
            taken.record.type != COMMAND_UNALLOCATED) {
            return false;
        }
        carried.payment = taken.record.original;
    }
    context.payment = id_copy(carried.payment, a->deposit);
    a->context = &context;
    send_event(a, PAYMENT_REINSTATED, r->original, 0);
    a->context = given;
    return true;
}

/* Whether the owner has this deposit by staff too, and has taken it back. */
static bool is_replaced_here(const struct adoptee *a, struct event *e)
{
    const struct record *r = a->record;
    struct entry_ref own;

    return event_find(e, r->id, &own) && is_by_staff(&own.record) &&
           has_same_money(&own.record, r, r->requested_minor);
}

/* Whether the record is a platform's, and the owner has the same deposit, or the record's original,
 * among that platform's ids. An unallocated payment under the same id is then a different
 * payment. */
static bool is_platforms_own(const struct adoptee *a)
{
    const struct record *r = a->record;
    struct slice id = r->type == COMMAND_DEPOSIT ? r->id : r->original;
    struct entry_ref own;

    if (slice_equal(r->principal, r->gateway) || a->context->lost_minor > 0) {
        return false;
    }
    return merge_find_entry(a->state, r, id, &own) && own.record.verdict == VERDICT_APPLIED;
}

bool merge_adopt_payment(struct adoptee *a)
{
    const struct record *r = a->record;
    const struct command c = event_of(a, a->context->payment);
    struct event e = {a->state, &c, &a->decision, .is_unallocated = false};

    if (r->type == COMMAND_REVERSAL && r->verdict == VERDICT_TOMBSTONE) {
        return adopt_tombstone(a);
    }
    if (c.id.len == 0 || is_platforms_own(a)) {
        return false;
    }
    if (r->type == COMMAND_DEPOSIT && !has_gateways_id(a)) {
        return false;
    }
    e.is_unallocated = TRY(state_unallocated, a->state, r->gateway, c.id, &e.payment);
    if (r->type != COMMAND_DEPOSIT) {
        e.is_unallocated = e.is_unallocated && slice_equal(e.payment.player, r->player);
        return r->type == COMMAND_REVERSAL ? adopt_reversal(a, &e) : adopt_take_back(a, &e);
    }
    if (a->context->payment_minor == 0 && !e.is_unallocated) {
        return false;
    }
    if (a->context->payment_minor == 0 && r->actor.len > 0 && is_replaced_here(a, &e)) {
        return false;
    }
    adopt_deposit(a, &e);
    return true;
}

/* Adds the stray's capped refunds to the owner's. Returns whether the owner has learned anything
 * new. */
static bool join_capped(struct capture *own, const struct capture *stray)
{
    bool is_news = stray->doubted && !own->doubted;

    own->captured |= stray->captured;
    own->doubted |= stray->doubted;
    for (unsigned i = 0; i < stray->n_capped; i++) {
        const struct capped_refund *refund = &stray->capped[i];
        struct capped_refund *same = capture_find_capped(own, refund->id);

        if (same == NULL && own->n_capped == CAPPED_REFUNDS_MAX) {
            is_news = own->doubted = true;
        } else if (same == NULL || (refund->failed && !same->failed)) {
            *(same != NULL ? same : &own->capped[own->n_capped++]) = *refund;
            is_news = true;
        }
    }
    return is_news;
}

/* Joins what the two copies know of a payment's capture. Each copy has capped only its own refunds.
 * Their total is right if it does not exceed the payment, and no capture has both failed and
 * succeeded. Otherwise staff get a notice among the kept events. */
static void join_captures(struct adoptee *a, struct capture *own, const struct capture *stray)
{
    const struct record *r = a->record;
    const struct merge_record *context = a->context;
    int64_t paid_minor = context->payment_minor > 0 ? context->payment_minor : r->requested_minor;
    bool was_captured = own->captured, is_news = join_capped(own, stray);
    bool doubted = own->doubted;
    wide_sum sum = 0;

    for (unsigned i = 0; i < own->n_capped; i++) {
        sum += own->capped[i].amount_minor;
        doubted |= sum > paid_minor || (own->captured && own->capped[i].uncaptured);
    }
    doubted &= is_news || own->captured != was_captured;
    own->doubted |= doubted;
    state_put_capture(a->state, r->gateway, context->payment, own);
    if (!doubted) {
        return;
    }
    const struct kept_event notice = {.at_ms = a->state->clock_ms,
                                      .cause = VERDICT_NEEDS_REVIEW,
                                      .event = PAYMENT_NOTICE,
                                      .gateway = r->gateway,
                                      .id = context->payment,
                                      .original = context->payment,
                                      .player = r->player,
                                      .currency = r->currency,
                                      .reason = slice_of("MERGED_REFUNDS"),
                                      .amount = {paid_minor, r->scale}};

    TRY(state_add_kept, a->state, notice, UINT_MAX);
}

bool merge_may_overlap(struct adoptee *a)
{
    const struct record *r = a->record;
    const struct command c = event_of(a, a->context->payment);
    struct event e = {a->state, .command = &c};
    struct capture joined;
    struct slice row;

    if (r->type != COMMAND_REFUND || c.id.len == 0) {
        return false;
    }
    if (!TRY(state_capture, a->state, r->gateway, c.id, &row) || !capture_decode(row, &joined)) {
        return false;
    }
    return joined.doubted && capture_find_capped(&joined, r->id) != NULL &&
           !event_find(&e, r->id, &(struct entry_ref){0});
}

void merge_adopt_payment_notes(struct adoptee *a)
{
    const struct merge_record *context = a->context;
    struct slice gateway = a->record->gateway, own;
    struct capture capture, joined;

    for (unsigned part = 0; part < MERGE_DISPUTE_PARTS && context->payment.len > 0; part++) {
        char id[ID_MAX + 1];

        if ((context->outcomes >> part & 1) != 0) {
            state_put_outcome(a->state, gateway, merge_dispute_part(a->record->id, part, id));
        }
    }
    if (context->replaces_duplicate) {
        merge_mark_payment(a);
    }
    if (context->capture.len == 0 || context->payment.len == 0) {
        return;
    }
    const bool has_own = TRY(state_capture, a->state, gateway, context->payment, &own);

    if (!capture_decode(context->capture, &capture)) {
        return;
    }
    if (!has_own) {
        state_put_capture(a->state, gateway, context->payment, &capture);
    } else if (capture_decode(exit_copy(a->state, own), &joined)) {
        join_captures(a, &joined, &capture);
    }
}
