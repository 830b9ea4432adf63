/* The data types of partial captures; capture.h has the contract.
 *
 * A gateway's events can arrive in any order, so a refund may be booked before the payment's hint
 * shows that it was the release. The row therefore remembers the refunds that may still turn out to
 * be the release.
 *
 * The row is bounded. With CAPTURE_REFUNDS_MAX notes, an earlier refund displaces the latest
 * candidate, because a release is the payment's earliest refund. A refund that finds no room is
 * decided as an ordinary refund. With CAPPED_REFUNDS_MAX capped refunds, a further one is rejected
 * for staff to review. */
#include "statemachine/types/dialect/capture.h"

#include "statemachine/types/texts.h"

/* If `captured` or `doubted` is set, the row ends with three bytes: zero, and those two flags. */
constexpr int TAIL_BYTES = 3;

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

/* A capped refund begins with a zero byte. A note cannot, because it begins with the length of an
 * id that is never empty. */
static void capped_append(struct bytes *out, const struct capped_refund *refund)
{
    bytes_append_u8(out, 0);
    text_append(out, refund->id);
    bytes_append_u64(out, (uint64_t)refund->amount_minor);
    bytes_append_u64(out, (uint64_t)refund->taken_minor);
    bytes_append_u8(out, refund->failed);
    bytes_append_u8(out, refund->uncaptured);
}

static struct capped_refund capped_take(struct cursor *in)
{
    struct capped_refund refund;
    uint8_t mark = cursor_u8(in);

    refund.id = text_take_long_id(in);
    refund.amount_minor = (int64_t)cursor_u64(in);
    refund.taken_minor = (int64_t)cursor_u64(in);
    refund.failed = cursor_u8(in) != 0;
    refund.uncaptured = cursor_u8(in) != 0;
    in->failed |= mark != 0 || refund.id.len == 0 || refund.taken_minor < 0 ||
                  refund.taken_minor > refund.amount_minor;
    return refund;
}

struct capped_refund *capture_find_capped(struct capture *capture, struct slice id)
{
    for (unsigned i = 0; i < capture->n_capped; i++) {
        if (slice_equal(capture->capped[i].id, id)) {
            return &capture->capped[i];
        }
    }
    return NULL;
}

void capture_append(struct bytes *out, const struct capture *capture)
{
    note_append(out, &capture->payment);
    for (unsigned i = 0; i < capture->n_refunds; i++) {
        note_append(out, &capture->refunds[i]);
    }
    for (unsigned i = 0; i < capture->n_capped; i++) {
        capped_append(out, &capture->capped[i]);
    }
    if (capture->captured || capture->doubted) {
        bytes_append(out, (uint8_t[TAIL_BYTES]){0, capture->captured, capture->doubted},
                     TAIL_BYTES);
    }
}

bool capture_decode(struct slice encoded, struct capture *capture)
{
    struct cursor in = cursor_of(encoded.base, encoded.len);

    capture->payment = in.left > 0 ? note_take(&in) : (struct capture_note){0};
    capture->n_refunds = capture->n_capped = 0;
    while (in.left > 0 && in.at[0] != 0 && capture->n_refunds < CAPTURE_REFUNDS_MAX) {
        capture->refunds[capture->n_refunds++] = note_take(&in);
    }
    while (in.left > TAIL_BYTES && capture->n_capped < CAPPED_REFUNDS_MAX) {
        capture->capped[capture->n_capped++] = capped_take(&in);
    }
    bool has_tail = in.left == TAIL_BYTES && cursor_u8(&in) == 0;

    capture->captured = has_tail && cursor_u8(&in) != 0;
    capture->doubted = has_tail && cursor_u8(&in) != 0;
    return !in.failed && in.left == 0;
}
