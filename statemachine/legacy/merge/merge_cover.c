/* Keeps the books right if a stray's shard is restored after a merge, and loses records that the
 * owner has adopted.
 *
 * An adopted record leaves the provider's or gateway's side to the stray's books (merge_correct.c),
 * so that side disappears with the stray's record. Each run of a merge, called a pass, marks the
 * records that the strays still have. MERGE_COVER then books the missing side of every other record
 * at the owner, by an offset. If a lost record appears again in a later pass, that offset is
 * reversed. */
#include "statemachine/legacy/merge/merge_private.h"

constexpr int ITEMS_PER_COMMAND = 256;

void merge_count(struct adoptee *a, struct slice digest)
{
    const struct outside booked = merge_outside(a->record);
    const struct merge_item item = {
        MERGE_RECORD, .record = {.sealed = a->context->sealed, .offset = a->context->offset}};
    struct slice player = a->record->player;
    struct counted_item before;
    struct merge_status status;
    struct bytes encoded = {0};

    if (booked.counterparty_minor == 0 && booked.shortfall_minor == 0) {
        return;
    }
    TRY(state_counted, a->state, player, digest, &before);
    TRY(state_merge_status, a->state, player, &status);
    merge_item_append(&encoded, &item);
    state_put_counted(a->state, player, digest,
                      (struct counted_item){status.pass, .item = slice_of_bytes(&encoded)});
    bytes_release(&encoded);
    if (before.lost) {
        merge_offset(a, true);
    }
}

static void cover_item(struct state *s, const struct command *c, struct slice digest, uint32_t pass)
{
    struct counted_item counted;
    struct record r;

    NEED(state_counted, s, c->player, digest, &counted);
    if (counted.lost || counted.pass >= pass) {
        return;
    }
    const struct slice copy = exit_copy(s, counted.item);
    struct cursor in = cursor_of(copy.base, copy.len);
    const struct merge_item item = merge_item_take(&in, &r);
    struct adoptee a = {s, &r, &item.record, .step.origin = c->origin};

    if (in.failed) {
        EXIT_FAIL(s, "state: an item of a merge is corrupt");
    }
    state_put_counted(s, c->player, digest,
                      (struct counted_item){counted.pass, true, item.encoded});
    a.adoption.taken = merge_outside(&r);
    merge_offset(&a, false);
}

void merge_cover(struct state *s, const struct command *c, struct cursor in, struct bytes *out)
{
    uint32_t pass = cursor_u32(&in);
    struct slice digest = {(const char *)in.at, in.left};
    struct bytes *digests = exit_buffer(s);

    TRY(state_list_counted, s, c->player, digest, ITEMS_PER_COMMAND, digests);
    for (size_t at = 0; at < digests->len; at += MERGE_DIGEST_BYTES) {
        digest = (struct slice){(const char *)digests->base + at, MERGE_DIGEST_BYTES};
        cover_item(s, c, digest, pass);
    }
    if (digests->len / MERGE_DIGEST_BYTES == ITEMS_PER_COMMAND) {
        bytes_append(out, digest.base, digest.len);
    }
}
