#include "statemachine/types/texts.h"

#include <assert.h>

void text_append(struct bytes *out, struct slice text)
{
    assert(text.len <= UINT8_MAX);
    bytes_append_u8(out, (uint8_t)text.len);
    bytes_append(out, text.base, text.len);
}

struct slice text_take_id(struct cursor *in)
{
    struct slice text = text_take(in);

    if (text.len > 0 && !id_valid(text)) {
        in->failed = true;
    }
    return text;
}

struct slice text_take_long_id(struct cursor *in)
{
    struct slice text = text_take(in);

    if (text.len > 0 && !long_id_valid(text)) {
        in->failed = true;
    }
    return text;
}

/* Set in the reminder's 32 bits when a currency follows them. */
static const uint32_t SESSION_HAS_CURRENCY = UINT32_C(1) << 31;

void session_info_append(const struct session_info *s, struct bytes *out)
{
    text_append(out, s->id);
    text_append(out, s->player);
    text_append(out, s->provider);
    text_append(out, s->game);
    bytes_append_u64(out, s->opened_at_ms);
    bytes_append_u64(out, s->expires_at_ms);
    bytes_append_u64(out, s->closed_at_ms);
    bytes_append_u64(out, s->authenticated_at_ms);
    bytes_append_u32(out, s->reminder_s | (s->currency.len > 0 ? SESSION_HAS_CURRENCY : 0));
    if (s->currency.len > 0) {
        text_append(out, s->currency);
    }
}

int session_info_take(struct cursor *in, struct session_info *s)
{
    s->id = text_take_id(in);
    s->player = text_take_long_id(in);
    s->provider = text_take_id(in);
    s->game = text_take_long_id(in);
    s->opened_at_ms = cursor_u64(in);
    s->expires_at_ms = cursor_u64(in);
    s->closed_at_ms = cursor_u64(in);
    s->authenticated_at_ms = cursor_u64(in);
    s->reminder_s = cursor_u32(in);
    s->currency = slice_of(NULL);
    if (s->reminder_s & SESSION_HAS_CURRENCY) {
        s->reminder_s &= ~SESSION_HAS_CURRENCY;
        s->currency = text_take_id(in);
        in->failed = in->failed || s->currency.len == 0;
    }
    return in->failed ? -1 : 0;
}
