/* Looks up the ids that a payment event names. A payment that has come from another shard has its
 * earlier entries only as "carried" stand-ins (handover.c), so each look-up tries those first. */
#include "statemachine/rules/dialect/gateway_event.h"

bool event_find(struct event *e, struct slice id, struct entry_ref *found)
{
    struct payment_name name = {e->command->principal, id, .gateway = e->command->principal};
    struct carried_entry carried;

    if (!TRY(state_carried, e->state, name.gateway, id, &carried)) {
        return TRY(state_payment, e->state, &name, found);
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
