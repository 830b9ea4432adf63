/* Lets a gateway's event replace what staff have booked wrongly under the event's id (level 3).
 *
 * The gateway has moved the money, so its event must succeed. If only the amount of a refund or
 * chargeback is wrong, amend.c corrects it. In the other cases the staff's entry is undone, and the
 * event is booked under a derived id, all or nothing:
 * - A deposit is taken back by the refund ID:replaced, and the gateway's payment is booked as
 *   unallocated. If staff credited 100 and the gateway reports 80, the player loses the 100, and
 *   the 80 wait for staff to assign them.
 * - A refund or chargeback, such as one of the wrong payment or currency, is reversed. This event
 *   and all later events of its id are then booked as ID:gateway.
 *
 * features/approval/person.c keeps staff from using those derived ids.
 *
 * For a wrong amount, the excess is reversed, or what is missing is booked as ID:rest. If staff
 * have already reversed their wrong entry, the event is booked as ID:gateway. */
#include "statemachine/rules/book.h"
#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/types/dialect/foreign_id.h"

constexpr int SEARCHED_MAX = 10000; /* records of a player; bounds the time of one apply */

/* Whether staff have booked something under the event's id. */
static bool find_staff_entry(struct event *e, struct entry_ref *entry)
{
    if (is_legacy(e->state, LEGACY_UNRELATED_REPORTS) || !event_find(e, e->command->id, entry)) {
        return false;
    }
    /* An `unallocated` entry counts as the gateway's own, even if it has an actor. */
    return entry->transaction.seq != 0 && entry->record.actor.len > 0 &&
           entry->record.type != COMMAND_UNALLOCATED;
}

/* Keeps the draft unless the event is rejected. */
static void all_or_nothing(struct event *e, struct draft *draft)
{
    if (event_rejected(e)) {
        draft_drop(e->state, draft);
    } else {
        draft_keep(e->state);
    }
    event_conclude(e, e->decision->verdict);
}

/* ---- Payments ---- */

/* Whether a refund or dispute of the deposit may have been booked for its player. A tombstone does
 * not name its payment, so any later tombstone of the gateway counts. It is also true if there are
 * too many records to search. */
static bool has_followers(const struct event *e, struct slice player, uint64_t deposit_seq)
{
    const struct command *c = e->command;
    struct player p;

    NEED(state_player, e->state, player, &p);
    struct record r = {.previous = p.last_seq};

    for (unsigned n = 0; r.previous > deposit_seq; n++) {
        TRY(state_record, e->state, r.previous, &r);
        if (n == SEARCHED_MAX ||
            (slice_equal(r.gateway, c->principal) &&
             (r.verdict == VERDICT_TOMBSTONE || slice_equal(r.original, c->id)))) {
            return true;
        }
    }
    return false;
}

/* Takes the deposit back; what the player has spent becomes debt. The refund is marked as an
 * outcome of the gateway, so that it cannot be reversed on /v1. */
static void undo_deposit(struct event *e, const struct record *deposit)
{
    char id[ID_MAX + 1];
    struct command *refund = event_begin_step(
        e, COMMAND_REFUND, foreign_id_derive(e->command->id, slice_of("replaced"), id));

    refund->player = id_copy(deposit->player, e->player);
    refund->currency = id_copy(deposit->currency, e->currency);
    refund->amount = (struct decimal){deposit->requested_minor, deposit->scale};
    refund->original = e->command->id;
    refund->reason = slice_of("The gateway has reported this payment differently.");
    refund->options = step_of_dialect();
    state_put_outcome(e->state, refund->gateway, refund->id);
    rules_money(e->state, refund, e->decision);
}

/* Whether a merge's decision, about the entry or about its undo, has already given the player the
 * gateway's amount. */
static bool is_decided(const struct event *e, const struct record *entry)
{
    char undo[ID_MAX + 1];
    struct entry_name id = entry_name_of(entry);

    if (hook_is_amended(e->state, id)) {
        return true;
    }
    id.id = foreign_id_derive(id.id, slice_of("replaced"), undo);
    return hook_is_amended(e->state, id);
}

/* The gateway's payment is left unallocated and not credited, because staff may have made up the
 * difference to the player already. */
void replace_payment(struct event *e)
{
    struct entry_ref entry;
    struct draft draft;

    if (!find_staff_entry(e, &entry)) {
        return;
    }
    event_conclude(e, VERDICT_APPLIED);
    if (is_decided(e, &entry.record)) {
        return;
    }
    bool credited = entry.record.type == COMMAND_DEPOSIT;
    bool bound = credited && has_followers(e, entry.record.player, entry.record.seq);

    draft_begin(e->state, &draft);
    if (credited) {
        undo_deposit(e, &entry.record);
    }
    if (!event_rejected(e)) {
        unallocated_set_aside(e, VERDICT_IDEMPOTENCY_CONFLICT);
    }
    if (!event_rejected(e) && bound) { /* its refunds tie the payment to this player */
        e->payment.player = e->step.player;
        state_put_unallocated(e->state, &e->payment);
    }
    all_or_nothing(e, &draft);
}

/* ---- Refunds and chargebacks ---- */

/* Whether staff have reversed their entry, and the event has another amount. */
static bool is_withdrawn(struct event *e, const struct entry_ref *entry)
{
    const struct command *c = e->command;
    char rest[ID_MAX + 1];
    struct record reversal;
    int64_t minor;

    if (entry->transaction.rolled_by == 0 || entry->transaction.taken_minor != 0 ||
        c->payload.base[0] == PAYMENT_PARTLY_REINSTATED ||
        decimal_to_minor(c->amount, entry->record.scale, &minor) != 0 ||
        minor == entry->record.requested_minor) {
        return false;
    }
    bool amended = event_is_booked(e, foreign_id_derive(c->id, slice_of("rest"), rest));

    TRY(state_record, e->state, entry->transaction.rolled_by, &reversal);
    return !amended && reversal.actor.len > 0;
}

/* Whether the entry takes from the event's payment, or from a deposit that assigned that payment.
 * Such a deposit has an id of its own. It is recognized by the record after it, in which the house
 * releases the payment (unallocated.c). */
static bool takes_from_payment(const struct event *e, const struct entry_ref *entry)
{
    struct record next;

    if (!event_concerns(e, entry) || slice_equal(entry->record.original, e->command->original)) {
        return event_concerns(e, entry);
    }
    TRY(state_record, e->state, entry->transaction.deposit_seq + 1, &next);
    return next.type == COMMAND_UNALLOCATED && next.credit.kind == ACCOUNT_GATEWAY &&
           slice_equal(next.original, e->command->original);
}

/* Whether the entry is wrong in a way that amend.c cannot correct. */
static bool is_wrong(struct event *e, const struct entry_ref *entry)
{
    const struct command *c = e->command;

    if (!takes_from_payment(e, entry)) {
        return true;
    }
    bool decided = TRY(state_outcome, e->state, c->principal, c->id);

    if (decided || c->payload.base[0] == PAYMENT_REINSTATED) { /* a reinstatement has no amount */
        return false;
    }
    return !slice_equal(c->currency, entry->record.currency) || is_withdrawn(e, entry);
}

/* Whether an earlier event has got this id, here or on the payment's former shards. */
static bool is_in_use(struct event *e, struct slice id)
{
    char reversal[ID_MAX + 1];

    return event_is_booked(e, id) ||
           event_is_booked(e, foreign_id_derive(id, slice_of("reverse"), reversal));
}

static void undo_and_decide(struct event *e, const struct entry_ref *entry,
                            const struct command *renamed, event_rule *rule)
{
    struct command *reversal = event_begin_step(e, COMMAND_REVERSAL, slice_of(""));
    struct draft draft;

    reversal->player = id_copy(entry->record.player, e->player);
    reversal->original = e->command->id;
    reversal->amount = (struct decimal){0};
    reversal->options = step_of_dialect();
    draft_begin(e->state, &draft);
    if (entry->transaction.deposit_seq != 0 && entry->transaction.rolled_by == 0) {
        rules_reversal(e->state, reversal, e->decision);
    }
    if (!event_rejected(e)) {
        event_decide_other(e, renamed, rule);
    }
    all_or_nothing(e, &draft);
}

void replace_decide(struct event *e, event_rule *rule)
{
    struct command renamed = *e->command;
    char id[ID_MAX + 1];
    struct entry_ref entry;

    if (renamed.original.len == 0) {
        rule(e);
        return;
    }
    renamed.id = foreign_id_derive(renamed.id, slice_of("gateway"), id);
    if (is_in_use(e, renamed.id)) {
        event_decide_other(e, &renamed, rule);
    } else if (find_staff_entry(e, &entry) && is_wrong(e, &entry)) {
        undo_and_decide(e, &entry, &renamed, rule);
    } else {
        rule(e);
    }
}
