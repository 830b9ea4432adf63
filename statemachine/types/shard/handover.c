/* The data types of handovers, which move unallocated payments between shards.
 *
 * Only a payment that has money left and was never assigned can be handed over. The reservation is
 * refused, and nothing is frozen, if the payment has more than HANDOVER_ENTRIES_MAX entries or does
 * not fit in a command.
 *
 * The holder commits before the old shard, because only a reserved handover is resumed. In the
 * other order, a crash between the two commits would leave the money on neither shard. In this
 * order, a payment of 50 is for a while in house:unallocated on both shards, but the old shard's 50
 * is frozen. It stays frozen for as long as the holder is down or rejects the commit. */
#include "statemachine/types/shard/handover.h"

#include "statemachine/types/texts.h"

void handover_entry_append(struct bytes *out, const struct handover_entry *entry)
{
    text_append(out, entry->id);
    text_append(out, entry->metadata);
    bytes_append_u64(out, (uint64_t)entry->returned_minor);
}

struct handover_entry handover_entry_take(struct cursor *in)
{
    struct handover_entry entry;

    entry.id = text_take_long_id(in);
    entry.metadata = text_take(in);
    entry.returned_minor = (int64_t)cursor_u64(in);
    in->failed = in->failed || entry.id.len == 0 || entry.returned_minor < 0 ||
                 (entry.metadata.len > 0 && !metadata_valid(entry.metadata));
    return entry;
}

void handover_append(struct bytes *out, const struct handover *handover)
{
    bytes_append_u32(out, handover->generation);
    bytes_append_u8(out, (uint8_t)handover->holder);
    bytes_append_u64(out, handover->former);
    unallocated_append(out, &handover->payment);
    bytes_append_u16(out, (uint16_t)handover->capture.len);
    bytes_append(out, handover->capture.base, handover->capture.len);
    bytes_append(out, handover->entries.base, handover->entries.len);
}

static bool is_open_and_unassigned(const struct unallocated *p)
{
    return p->gateway.len > 0 && p->id.len > 0 && id_valid(p->currency) &&
           (p->named_player.len == 0 || long_id_valid(p->named_player)) && p->player.len == 0 &&
           p->deposit.len == 0 && p->remaining_minor > 0 && p->unconfirmed_minor >= 0;
}

static struct slice take_capture(struct cursor *in)
{
    size_t len = cursor_u16(in);
    const char *at = (const char *)cursor_take(in, len);
    struct slice encoded = {at, at == NULL ? 0 : len};
    struct capture capture;

    in->failed |= !capture_decode(encoded, &capture);
    return encoded;
}

struct handover handover_take(struct cursor *in)
{
    struct handover handover;

    handover.generation = cursor_u32(in);
    handover.holder = cursor_u8(in);
    handover.former = cursor_u64(in);
    handover.payment = unallocated_take(in);
    handover.capture = take_capture(in);
    handover.entries = (struct slice){(const char *)in->at, in->left};
    for (unsigned n = 0; n < HANDOVER_ENTRIES_MAX && in->left > 0; n++) {
        handover_entry_take(in);
    }
    in->failed = in->failed || in->left > 0 || handover.generation == 0 ||
                 handover.holder == SHARD_NONE || handover.holder > SHARDS_MAX ||
                 !is_open_and_unassigned(&handover.payment);
    return handover;
}

bool handover_command_valid(const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    uint8_t step = cursor_u8(&in);

    if (step == HANDOVER_RESERVE) {
        unsigned shard = cursor_u8(&in);

        in.failed |=
            shard == SHARD_NONE || shard > SHARDS_MAX || c->principal.len == 0 || c->id.len == 0;
    } else if (step == HANDOVER_COMMIT) {
        handover_take(&in);
    } else if (step != HANDOVER_INDEX) {
        return false;
    }
    return !in.failed && in.left == 0;
}
