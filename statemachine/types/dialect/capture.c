#include "statemachine/types/dialect/capture.h"

#include "statemachine/types/texts.h"

void capture_hint_append(struct bytes *out, const struct capture_hint *hint)
{
    bytes_append_u64(out, (uint64_t)hint->uncaptured.digits);
    bytes_append_u8(out, hint->uncaptured.after_point);
    text_append(out, hint->request);
    bytes_append_u8(out, hint->automatic);
    bytes_append_u32(out, hint->made_s);
}

struct capture_hint capture_hint_take(struct cursor *in)
{
    struct capture_hint hint;

    hint.uncaptured.digits = (int64_t)cursor_u64(in);
    hint.uncaptured.after_point = cursor_u8(in);
    hint.request = text_take_long_id(in);
    hint.automatic = cursor_u8(in) != 0;
    hint.made_s = cursor_u32(in);
    in->failed |= hint.uncaptured.digits < 0 || hint.uncaptured.after_point > SCALE_MAX;
    return hint;
}

static void note_append(struct bytes *out, const struct capture_note *note)
{
    text_append(out, note->id);
    text_append(out, note->currency);
    text_append(out, note->request);
    bytes_append_u64(out, (uint64_t)note->amount_minor);
    bytes_append_u8(out, note->automatic);
    bytes_append_u8(out, (uint8_t)note->role);
    bytes_append_u32(out, note->made_s);
}

static struct capture_note note_take(struct cursor *in)
{
    struct capture_note note;

    note.id = text_take_long_id(in);
    note.currency = text_take_id(in);
    note.request = text_take_long_id(in);
    note.amount_minor = (int64_t)cursor_u64(in);
    note.automatic = cursor_u8(in) != 0;
    note.role = cursor_u8(in);
    note.made_s = cursor_u32(in);
    in->failed |= note.role > CAPTURE_FAILED_RELEASE;
    return note;
}

void capture_append(struct bytes *out, const struct capture *capture)
{
    note_append(out, &capture->payment);
    for (unsigned i = 0; i < capture->n_refunds; i++) {
        note_append(out, &capture->refunds[i]);
    }
}

bool capture_decode(struct slice encoded, struct capture *capture)
{
    struct cursor in = cursor_of(encoded.base, encoded.len);

    capture->payment = in.left > 0 ? note_take(&in) : (struct capture_note){0};
    capture->n_refunds = 0;
    while (in.left > 0 && capture->n_refunds < CAPTURE_REFUNDS_MAX) {
        struct capture_note refund = note_take(&in);

        in.failed |= refund.id.len == 0;
        capture->refunds[capture->n_refunds++] = refund;
    }
    return !in.failed && in.left == 0;
}
