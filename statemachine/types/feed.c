#include "statemachine/types/feed.h"

#include "statemachine/types/texts.h"

bool feed_append(void *out, const struct feed_entry *entry)
{
    const struct feed_context *context = &entry->context;

    bytes_append_u32(out, (uint32_t)entry->sealed.len);
    bytes_append(out, entry->sealed.base, entry->sealed.len);
    bytes_append_u64(out, context->effective_ms);
    bytes_append_u64(out, context->subject_seq);
    bytes_append_u8(out, (uint8_t)context->subject_type);
    bytes_append_u8(out, (uint8_t)context->subject_kind);
    text_append(out, context->game);
    text_append(out, context->round);
    bytes_append_u64(out, context->in_round.opened_ms);
    bytes_append_u64(out, context->in_round.bet_seq);
    bytes_append_u64(out, (uint64_t)context->in_round.stake_minor);
    bytes_append_u8(out, (uint8_t)context->in_round.change);
    bytes_append_u8(out, context->in_round.closed);
    bytes_append_u64(out, context->hold_expires_ms);
    return true;
}

int feed_next(struct cursor *in, struct feed_entry *entry, struct fault *fault)
{
    if (in->left == 0) {
        return 0;
    }
    struct feed_context *context = &entry->context;
    uint32_t len = cursor_u32(in);
    const uint8_t *sealed = cursor_take(in, len);

    context->effective_ms = cursor_u64(in);
    context->subject_seq = cursor_u64(in);
    context->subject_type = cursor_u8(in);
    context->subject_kind = cursor_u8(in);
    context->game = text_take(in);
    context->round = text_take(in);
    context->in_round.opened_ms = cursor_u64(in);
    context->in_round.bet_seq = cursor_u64(in);
    context->in_round.stake_minor = (int64_t)cursor_u64(in);
    context->in_round.change = cursor_u8(in);
    context->in_round.closed = cursor_u8(in) != 0;
    context->hold_expires_ms = cursor_u64(in);
    if (in->failed) {
        return fault_set(fault, "ledger feed: truncated entry");
    }
    entry->sealed = (struct slice){(const char *)sealed, len};
    return record_unseal_stored(sealed, len, &entry->record, fault) == 0 ? 1 : -1;
}
