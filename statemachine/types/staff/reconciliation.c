/* The data types of saved reconciliations; reconciliation.h has the contract.
 *
 * A saved reconciliation is a record of one comparison. It is not updated when the ledger changes,
 * and the state machine does not check its differences against the ledger. The statement itself is
 * not stored. Saving under a used id is a replay if the digest of the statement and its options is
 * the same, and is otherwise rejected.
 *
 * Resolving a difference moves no money. It stores who resolved the difference, when and why, and
 * cannot be changed or undone. One command resolves all of its differences or none.
 *
 * A save with other differences takes over an id that is only staged, and so interrupts the earlier
 * save. */
#include "statemachine/types/staff/reconciliation.h"

#include "statemachine/types/texts.h"

void blob_append(struct bytes *out, struct slice blob)
{
    bytes_append_u32(out, (uint32_t)blob.len);
    bytes_append(out, blob.base, blob.len);
}

struct slice blob_take(struct cursor *in)
{
    size_t len = cursor_u32(in);
    const uint8_t *at = cursor_take(in, len);

    return (struct slice){(const char *)at, at == NULL ? 0 : len};
}

void save_step_append(struct bytes *out, const struct save_step *step)
{
    bytes_append(out, step->request, HASH_BYTES);
    bytes_append(out, step->content, HASH_BYTES);
    bytes_append_u16(out, step->staged);
    bytes_append(out, step->data.base, step->data.len);
}

struct save_step save_step_decode(struct slice payload)
{
    struct cursor in = cursor_of(payload.base, payload.len);
    struct save_step step;

    cursor_copy(&in, step.request, HASH_BYTES);
    cursor_copy(&in, step.content, HASH_BYTES);
    step.staged = cursor_u16(&in);
    step.data = (struct slice){(const char *)in.at, in.failed ? 0 : in.left};
    return step;
}

void reconciliation_append(struct bytes *out, const struct reconciliation *r)
{
    bytes_append_u64(out, r->number);
    bytes_append(out, r->request, HASH_BYTES);
    bytes_append(out, r->content, HASH_BYTES);
    bytes_append_u16(out, r->n_differences);
    bytes_append_u16(out, r->n_resolved);
    bytes_append_u64(out, r->saved_at_ms);
    text_append(out, r->id);
    text_append(out, r->saved_by);
}

struct reconciliation reconciliation_take(struct cursor *in)
{
    struct reconciliation r = {.number = cursor_u64(in)};

    cursor_copy(in, r.request, HASH_BYTES);
    cursor_copy(in, r.content, HASH_BYTES);
    r.n_differences = cursor_u16(in);
    r.n_resolved = cursor_u16(in);
    r.saved_at_ms = cursor_u64(in);
    r.id = text_take_id(in);
    r.saved_by = text_take_id(in);
    in->failed |= r.n_differences > SAVED_DIFFERENCES_MAX || r.n_resolved > r.n_differences;
    return r;
}

void saved_difference_append(struct bytes *out, const struct saved_difference *d)
{
    blob_append(out, d->fields);
    bytes_append_u64(out, d->resolved_at_ms);
    text_append(out, d->resolved_by);
    blob_append(out, d->note);
}

struct saved_difference saved_difference_take(struct cursor *in)
{
    struct saved_difference d = {.fields = blob_take(in)};

    d.resolved_at_ms = cursor_u64(in);
    d.resolved_by = text_take_id(in);
    d.note = blob_take(in);
    return d;
}

static bool numbers_valid(struct slice payload)
{
    struct cursor in = cursor_of(payload.base, payload.len);

    for (unsigned last = 0; in.left > 0;) {
        unsigned number = cursor_u16(&in); /* 0 if it is cut short */

        if (number <= last) {
            return false;
        }
        last = number;
    }
    return payload.len <= sizeof(uint16_t) * RESOLVED_PER_COMMAND_MAX;
}

bool reconciliation_command_valid(const struct command *c)
{
    if (!id_valid(c->name) || !note_valid(c->note)) {
        return false;
    }
    if (c->type == COMMAND_RECONCILIATION_RESOLVE) {
        return numbers_valid(c->payload);
    }
    struct save_step step = save_step_decode(c->payload);
    struct cursor in = cursor_of(step.data.base, step.data.len);
    unsigned n = step.staged;

    for (; c->type == COMMAND_RECONCILIATION_PART && in.left > 0; n++) {
        size_t len = blob_take(&in).len;

        if (len == 0 || len > DIFFERENCE_BYTES_MAX) {
            return false;
        }
    }
    return step.data.len > 0 && step.data.len <= SAVE_STEP_BYTES_MAX && n <= SAVED_DIFFERENCES_MAX;
}
