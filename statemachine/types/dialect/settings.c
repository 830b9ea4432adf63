/* The dialect settings of a provider or gateway, and changes to them; settings.h has the contract.
 *
 * A change has only the settings that it names, and is merged when it is applied, so two concurrent
 * changes of different settings do not undo each other. The rule refuses a change of the dialect's
 * name, because another dialect would map the retries of old transactions to other ids.
 *
 * There is only one previous key, so a second rotation ends the first key at once, even within its
 * overlap. A new overlap does not revive a key whose overlap has ended. An expired key stays in the
 * row until the next change, so a reader must compare previous_until_ms with the time. The secrets
 * of the launch settings have no overlap. */
#include "statemachine/types/dialect/settings.h"

#include "statemachine/base/feature_level.h"
#include "statemachine/types/texts.h"

/* This bit in the length of the previous key says that launch settings follow. No valid length has
 * the bit, so settings without them keep their level 2 encoding. */
constexpr int HAS_LAUNCH = 0x8000;

static void key_append(struct bytes *out, struct slice key, unsigned flags)
{
    bytes_append_u16(out, (uint16_t)(key.len | flags));
    bytes_append(out, key.base, key.len);
}

static struct slice key_take(struct cursor *in, size_t len)
{
    const char *base = (const char *)cursor_take(in, len);

    in->failed |= len > DIALECT_KEY_MAX;
    return (struct slice){base, in->failed ? 0 : len};
}

static bool has_launch(const struct launch_settings *launch)
{
    bool any = false;

    for (unsigned i = 0; i < LAUNCH_TEXTS; i++) {
        any |= launch->texts[i].len > 0;
    }
    for (unsigned i = 0; i < LAUNCH_NUMBERS; i++) {
        any |= launch->numbers[i] > 0;
    }
    return any;
}

static void launch_append(struct bytes *out, const struct launch_settings *launch)
{
    for (unsigned i = 0; i < LAUNCH_TEXTS; i++) {
        key_append(out, launch->texts[i], 0);
    }
    for (unsigned i = 0; i < LAUNCH_NUMBERS; i++) {
        bytes_append_u32(out, launch->numbers[i]);
    }
}

static void launch_take(struct cursor *in, struct launch_settings *launch)
{
    for (unsigned i = 0; i < LAUNCH_TEXTS; i++) {
        launch->texts[i] = key_take(in, cursor_u16(in));
    }
    for (unsigned i = 0; i < LAUNCH_NUMBERS; i++) {
        launch->numbers[i] = cursor_u32(in);
    }
    in->failed |= !has_launch(launch);
}

static void launch_apply(struct launch_settings *launch, const struct dialect_change *change)
{
    for (unsigned i = 0; i < LAUNCH_TEXTS; i++) {
        if (change->launch_mask >> i & 1) {
            launch->texts[i] = change->to.launch.texts[i];
        }
    }
    for (unsigned i = 0; i < LAUNCH_NUMBERS; i++) {
        if (change->launch_mask >> (LAUNCH_TEXTS + i) & 1) {
            launch->numbers[i] = change->to.launch.numbers[i];
        }
    }
}

void dialect_settings_append(struct bytes *out, const struct dialect_settings *settings)
{
    bool launches = has_launch(&settings->launch);

    text_append(out, settings->name);
    text_append(out, settings->merchant_id);
    bytes_append_u32(out, settings->options);
    bytes_append_u32(out, settings->deadline_ms);
    key_append(out, settings->key, 0);
    key_append(out, settings->previous_key, launches ? HAS_LAUNCH : 0);
    bytes_append_u64(out, settings->previous_until_ms);
    if (launches) {
        launch_append(out, &settings->launch);
    }
}

struct dialect_settings dialect_settings_take(struct cursor *in)
{
    struct dialect_settings settings = {0};

    settings.name = text_take(in);
    settings.merchant_id = text_take(in);
    settings.options = cursor_u32(in);
    settings.deadline_ms = cursor_u32(in);
    settings.key = key_take(in, cursor_u16(in));
    unsigned flagged_len = cursor_u16(in);

    settings.previous_key = key_take(in, flagged_len & ~(unsigned)HAS_LAUNCH);
    settings.previous_until_ms = cursor_u64(in);
    if (flagged_len & HAS_LAUNCH) {
        launch_take(in, &settings.launch);
    }
    in->failed |= !id_valid(settings.name);
    return settings;
}

bool dialect_settings_have_launch(struct slice encoded)
{
    struct cursor in = cursor_of(encoded.base, encoded.len);
    const struct dialect_settings settings = dialect_settings_take(&in);

    return has_launch(&settings.launch);
}

void dialect_change_encode(const struct dialect_change *change, struct bytes *out)
{
    dialect_settings_append(out, &change->to);
    bytes_append_u32(out, change->options_mask);
    bytes_append_u8(out, change->sets_overlap);
    bytes_append_u32(out, change->overlap_s);
    text_append(out, change->summary);
    if (change->launch_mask != 0) {
        bytes_append_u8(out, change->launch_mask);
    }
}

int dialect_change_decode(struct slice payload, struct dialect_change *change)
{
    struct cursor in = cursor_of(payload.base, payload.len);

    change->to = dialect_settings_take(&in);
    change->options_mask = cursor_u32(&in);
    change->sets_overlap = cursor_u8(&in) != 0;
    change->overlap_s = cursor_u32(&in);
    change->summary = text_take(&in);
    change->launch_mask = 0;
    if (in.left > 0 || has_launch(&change->to.launch)) {
        change->launch_mask = cursor_u8(&in);
        in.failed |= change->launch_mask == 0;
    }
    return in.failed || in.left > 0 || !note_valid(change->summary) ? -1 : 0;
}

unsigned dialect_change_level(struct slice payload)
{
    struct dialect_change change;

    return dialect_change_decode(payload, &change) == 0 && change.launch_mask != 0
               ? FEATURE_LEVEL_3
               : FEATURE_LEVEL_2;
}

bool dialect_change_cuts_overlap(const struct dialect_settings *settings,
                                 const struct dialect_change *change, uint64_t now_ms)
{
    return change->to.key.len > 0 && !(change->sets_overlap && change->overlap_s == 0) &&
           settings->previous_key.len > 0 && settings->previous_until_ms > now_ms;
}

void dialect_settings_apply(struct dialect_settings *settings, const struct dialect_change *change,
                            uint64_t now_ms, bool keeps_end)
{
    const struct dialect_settings *to = &change->to;
    uint64_t former_end_ms = settings->previous_until_ms;

    settings->name = to->name;
    launch_apply(&settings->launch, change);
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
    if (settings->previous_key.len == 0) {
        settings->previous_until_ms = keeps_end ? former_end_ms : 0;
    } else if (settings->previous_until_ms <= now_ms) {
        settings->previous_key.len = 0;
        settings->previous_until_ms = keeps_end ? now_ms : 0;
    }
}
