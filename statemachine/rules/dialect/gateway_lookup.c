/* Looks up the ids that a payment event names. A payment that has come from another shard has its
 * earlier entries only as "carried" stand-ins (handover.c), so each look-up tries those first. */
#include "statemachine/rules/dialect/gateway_event.h"

/* A refund or chargeback that was rejected as rolled_back has moved nothing, because the gateway
 * had reversed it already. The gateway's events must go on seeing that reversal, or they would take
 * the entry for a mistake, and book the event under another id. So the entry becomes the tombstone
 * beneath it. The reversal of an unallocated payment's event leaves no tombstone, and the entry
 * then stands in for one. */
static void uncover_tombstone(const struct state *s, struct entry_ref *entry)
{
    const struct record *r = &entry->record;
    const uint64_t rolled_by = entry->transaction.rolled_by;

    if (r->verdict != VERDICT_ROLLED_BACK ||
        (r->type != COMMAND_REFUND && r->type != COMMAND_CHARGEBACK) ||
        is_legacy(s, LEGACY_HIDDEN_TOMBSTONES)) {
        return;
    }
    entry->transaction = (struct transaction){.rolled_by = rolled_by != 0 ? rolled_by : r->seq};
    TRY(state_record, s, entry->transaction.rolled_by, &entry->record);
}

bool event_find(struct event *e, struct slice id, struct entry_ref *found)
{
    struct payment_name name = {e->command->principal, id, .gateway = e->command->principal};
    struct carried_entry carried;

    if (!TRY(state_carried, e->state, name.gateway, id, &carried)) {
        const bool exists = TRY(state_payment, e->state, &name, found);

        if (exists) {
            uncover_tombstone(e->state, found);
        }
        return exists;
    }
    *found = (struct entry_ref){.transaction.taken_minor = carried.entry.returned_minor,
                                .record = {.type = COMMAND_UNALLOCATED,
                                           .original = carried.payment,
                                           .currency = e->payment.currency,
                                           .scale = e->payment.scale,
                                           .metadata = carried.entry.metadata}};
    return true;
}

bool event_is_booked(struct event *e, struct slice id)
{
    return TRY(state_carried, e->state, e->command->principal, id, &(struct carried_entry){0}) ||
           event_id_taken(e, id);
}

bool event_concerns(const struct event *e, const struct entry_ref *entry)
{
    return entry->transaction.deposit_seq != 0 &&
           (slice_equal(entry->record.original, e->command->original) ||
            (e->is_unallocated && slice_equal(entry->record.player, e->payment.player)));
}
