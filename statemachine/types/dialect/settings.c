#include "statemachine/types/dialect/settings.h"

#include "statemachine/types/texts.h"

static void key_append(struct bytes *out, struct slice key)
{
    bytes_append_u16(out, (uint16_t)key.len);
    bytes_append(out, key.base, key.len);
}

static struct slice key_take(struct cursor *in)
{
    size_t len = cursor_u16(in);
    const char *base = (const char *)cursor_take(in, len);

    in->failed |= len > DIALECT_KEY_MAX;
    return (struct slice){base, in->failed ? 0 : len};
}

void dialect_settings_append(struct bytes *out, const struct dialect_settings *settings)
{
    text_append(out, settings->name);
    text_append(out, settings->merchant_id);
    bytes_append_u32(out, settings->options);
    bytes_append_u32(out, settings->deadline_ms);
    key_append(out, settings->key);
    key_append(out, settings->previous_key);
    bytes_append_u64(out, settings->previous_until_ms);
}

struct dialect_settings dialect_settings_take(struct cursor *in)
{
    struct dialect_settings settings;

    settings.name = text_take(in);
    settings.merchant_id = text_take(in);
    settings.options = cursor_u32(in);
    settings.deadline_ms = cursor_u32(in);
    settings.key = key_take(in);
    settings.previous_key = key_take(in);
    settings.previous_until_ms = cursor_u64(in);
    in->failed |= !id_valid(settings.name);
    return settings;
}

void dialect_change_encode(const struct dialect_change *change, struct bytes *out)
{
    dialect_settings_append(out, &change->to);
    bytes_append_u32(out, change->options_mask);
    bytes_append_u8(out, change->sets_overlap);
    bytes_append_u32(out, change->overlap_s);
    text_append(out, change->summary);
}

int dialect_change_decode(struct slice payload, struct dialect_change *change)
{
    struct cursor in = cursor_of(payload.base, payload.len);

    change->to = dialect_settings_take(&in);
    change->options_mask = cursor_u32(&in);
    change->sets_overlap = cursor_u8(&in) != 0;
    change->overlap_s = cursor_u32(&in);
    change->summary = text_take(&in);
    return in.failed || in.left > 0 || !note_valid(change->summary) ? -1 : 0;
}

void dialect_settings_apply(struct dialect_settings *settings, const struct dialect_change *change,
                            uint64_t now_ms)
{
    const struct dialect_settings *to = &change->to;

    settings->name = to->name;
    settings->options =
        (settings->options & ~change->options_mask) | (to->options & change->options_mask);
    if (to->merchant_id.len > 0) {
        settings->merchant_id = to->merchant_id;
    }
    if (to->deadline_ms > 0) {
        settings->deadline_ms = to->deadline_ms;
    }
    if (to->key.len > 0) {
        settings->previous_key = settings->key;
        settings->key = to->key;
    } else if (settings->previous_until_ms <= now_ms) {
        settings->previous_key.len = 0; /* a new overlap must not revive an expired key */
    }
    if (change->sets_overlap) {
        settings->previous_until_ms = now_ms + UINT64_C(1000) * change->overlap_s;
    }
    if (settings->previous_key.len == 0 || settings->previous_until_ms <= now_ms) {
        settings->previous_key.len = 0;
        settings->previous_until_ms = 0;
    }
}
