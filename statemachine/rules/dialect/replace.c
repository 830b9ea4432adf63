/* Lets a gateway's event replace what staff have booked wrongly under its id (level 3).
 *
 * The gateway has moved the money, so its event must succeed. amend.c corrects the amount of a
 * refund or chargeback. In the other cases the entry of staff is undone, and the event gets an id
 * of its own. rules/staff/person.c keeps those ids free. */
#include "statemachine/rules/book.h"
#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/decided.h"
#include "statemachine/types/dialect/foreign_id.h"

enum { SEARCHED_MAX = 10000 }; /* records of a player; bounds the time of one apply */

/* 1 if staff have booked something under the event's id; else 0 or -1. */
static int find_staff_entry(struct event *e, struct entry_ref *entry)
{
    int rc = e->state->level < FEATURE_LEVEL_3 ? 0 : event_find(e, e->command->id, entry);

    /* The house's entries are the gateway's, even if they have an actor. */
    return rc < 1 ? rc
                  : entry->transaction.seq != 0 && entry->record.actor.len > 0 &&
                        entry->record.type != COMMAND_UNALLOCATED;
}

/* Keeps the draft unless the event is rejected. */
static int all_or_nothing(struct event *e, int rc, struct draft *draft)
{
    if (rc == 0 && !event_rejected(e)) {
        draft_keep(e->state);
    } else {
        draft_drop(e->state, draft);
    }
    return event_conclude(e, rc, e->decision->verdict);
}

/* ---- Payments ---- */

/* Whether a refund or dispute may have reached the deposit's player: 1, 0 or -1. A tombstone does
 * not name its payment. */
static int has_followers(const struct event *e, struct slice player, uint64_t deposit_seq)
{
    const struct command *c = e->command;
    struct player p;

    if (state_player(e->state, player, &p, e->fault) != 1) {
        return -1;
    }
    struct record r = {.previous = p.last_seq};

    for (unsigned n = 0; r.previous > deposit_seq; n++) {
        if (state_record(e->state, r.previous, &r, e->fault) != 0) {
            return -1;
        }
        if (n == SEARCHED_MAX ||
            (slice_equal(r.gateway, c->principal) &&
             (r.verdict == VERDICT_TOMBSTONE || slice_equal(r.original, c->id)))) {
            return 1;
        }
    }
    return 0;
}

/* Takes back the deposit, as debt if it is spent. Nobody can reverse that. */
static int undo_deposit(struct event *e, const struct record *deposit)
{
    char id[ID_MAX + 1];
    struct command *refund = event_begin_step(
        e, COMMAND_REFUND, foreign_id_derive(e->command->id, slice_of("replaced"), id));

    refund->player = id_copy(deposit->player, e->player);
    refund->currency = id_copy(deposit->currency, e->currency);
    refund->amount = (struct decimal){deposit->requested_minor, deposit->scale};
    refund->original = e->command->id;
    refund->reason = slice_of("The gateway has reported this payment differently.");
    refund->of_dialect = true;
    state_put_outcome(e->state, refund->gateway, refund->id);
    return rules_money(e->state, refund, e->decision, e->fault);
}

/* Whether a merge's decision about the entry or its undo has given the player the gateway's amount:
 * 1, 0 or -1. */
static int is_decided(const struct event *e, const struct record *entry)
{
    char undo[ID_MAX + 1];
    struct decided_id id = decided_id_of(entry);
    int rc = decided_find(e->state, id, e->fault);

    id.id = foreign_id_derive(id.id, slice_of("replaced"), undo);
    return rc != 0 ? rc : decided_find(e->state, id, e->fault);
}

/* The payment is not credited at once, because staff may have made up the difference already. */
int replace_payment(struct event *e)
{
    struct entry_ref entry;
    struct draft draft;
    int rc = find_staff_entry(e, &entry);

    if (rc < 1) {
        return rc;
    }
    if ((rc = is_decided(e, &entry.record)) != 0) {
        return event_conclude(e, rc, VERDICT_APPLIED);
    }
    bool credited = entry.record.type == COMMAND_DEPOSIT;
    int bound = credited ? has_followers(e, entry.record.player, entry.record.seq) : 0;

    if (event_conclude(e, bound, VERDICT_APPLIED) != 0) {
        return -1;
    }
    draft_begin(e->state, &draft);
    rc = credited ? undo_deposit(e, &entry.record) : 0;
    if (rc == 0 && !event_rejected(e)) {
        rc = unallocated_set_aside(e, VERDICT_IDEMPOTENCY_CONFLICT);
    }
    if (rc == 0 && !event_rejected(e) && bound) { /* a payment has one player */
        e->payment.player = e->step.player;
        state_put_unallocated(e->state, &e->payment);
    }
    return all_or_nothing(e, rc, &draft);
}

/* ---- Refunds and chargebacks ---- */

/* Whether staff have reversed their entry, and the event has another amount: 1, 0 or -1. */
static int is_withdrawn(struct event *e, const struct entry_ref *entry)
{
    const struct command *c = e->command;
    char rest[ID_MAX + 1];
    struct record reversal;
    int64_t minor;

    if (entry->transaction.rolled_by == 0 || entry->transaction.taken_minor != 0 ||
        c->payload.base[0] == PAYMENT_PARTLY_REINSTATED ||
        decimal_to_minor(c->amount, entry->record.scale, &minor) != 0 ||
        minor == entry->record.requested_minor) {
        return 0;
    }
    int amended = event_is_booked(e, foreign_id_derive(c->id, slice_of("rest"), rest));

    if (amended < 0 ||
        state_record(e->state, entry->transaction.rolled_by, &reversal, e->fault) != 0) {
        return -1;
    }
    return !amended && reversal.actor.len > 0;
}

/* Whether the entry takes from the event's payment, or from an assignment of it: 1, 0 or -1. The
 * house's release follows an assignment's deposit. */
static int takes_from_payment(const struct event *e, const struct entry_ref *entry)
{
    struct record next;

    if (!event_concerns(e, entry) || slice_equal(entry->record.original, e->command->original)) {
        return event_concerns(e, entry);
    }
    if (state_record(e->state, entry->transaction.deposit_seq + 1, &next, e->fault) != 0) {
        return -1;
    }
    return next.type == COMMAND_UNALLOCATED && next.credit.kind == ACCOUNT_GATEWAY &&
           slice_equal(next.original, e->command->original);
}

/* Whether the entry is beyond amending: 1, 0 or -1. */
static int is_wrong(struct event *e, const struct entry_ref *entry)
{
    const struct command *c = e->command;
    int rc = takes_from_payment(e, entry);

    if (rc < 1) {
        return rc < 0 ? -1 : 1;
    }
    int decided = state_outcome(e->state, c->principal, c->id, e->fault);

    if (decided != 0 || c->payload.base[0] == PAYMENT_REINSTATED) { /* which has no amount */
        return decided < 0 ? -1 : 0;
    }
    return slice_equal(c->currency, entry->record.currency) ? is_withdrawn(e, entry) : 1;
}

/* Whether an earlier event has got this id, here or on the payment's former shards: 1, 0 or -1. */
static int is_in_use(struct event *e, struct slice id)
{
    char reversal[ID_MAX + 1];
    int rc = event_is_booked(e, id);

    return rc != 0 ? rc : event_is_booked(e, foreign_id_derive(id, slice_of("reverse"), reversal));
}

static int undo_and_decide(struct event *e, const struct entry_ref *entry,
                           const struct command *renamed, event_rule *rule)
{
    struct command *reversal = event_begin_step(e, COMMAND_REVERSAL, slice_of(""));
    struct draft draft;
    int rc = 0;

    reversal->player = id_copy(entry->record.player, e->player);
    reversal->original = e->command->id;
    reversal->amount = (struct decimal){0};
    reversal->of_dialect = true;
    draft_begin(e->state, &draft);
    if (entry->transaction.deposit_seq != 0 && entry->transaction.rolled_by == 0) {
        rc = rules_reversal(e->state, reversal, e->decision, e->fault);
    }
    if (rc == 0 && !event_rejected(e)) {
        rc = event_decide_other(e, renamed, rule);
    }
    return all_or_nothing(e, rc, &draft);
}

int replace_decide(struct event *e, event_rule *rule)
{
    struct command renamed = *e->command;
    char id[ID_MAX + 1];
    struct entry_ref entry;

    if (renamed.original.len == 0) {
        return rule(e);
    }
    renamed.id = foreign_id_derive(renamed.id, slice_of("gateway"), id);
    int rc = is_in_use(e, renamed.id);

    if (rc != 0) {
        return rc < 0 ? -1 : event_decide_other(e, &renamed, rule);
    }
    rc = find_staff_entry(e, &entry);
    if (rc == 1) {
        rc = is_wrong(e, &entry);
    }
    return rc < 0 ? -1 : rc == 1 ? undo_and_decide(e, &entry, &renamed, rule) : rule(e);
}
