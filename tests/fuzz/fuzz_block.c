/* Any bytes as a block of the store, and as rows that must come back from one. */
#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/store/block.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* A row is a byte for the length of its key, one for that of its value, and those. */
static bool take_row(struct cursor *in, struct slice *key, struct slice *value)
{
    key->len = 1U + cursor_u8(in);
    value->len = cursor_u8(in);
    key->base = (const char *)cursor_take(in, key->len);
    value->len = MIN(value->len, in->left);
    value->base = (const char *)cursor_take(in, value->len);
    return !in->failed;
}

static void round_trip(struct cursor in, bool searches, struct block_reader *r)
{
    struct block_writer *w = calloc(1, sizeof *w);
    struct slice key, value;
    struct cursor again = in;
    size_t n = 0;

    assert(w != NULL);
    block_begin(w, BLOCK_ROOM_MAX, searches);
    while (take_row(&in, &key, &value) && block_add(w, key, value)) {
        n++;
    }
    block_open(r, block_packed(w));
    while (n-- > 0) {
        assert(take_row(&again, &key, &value) && block_next(r) == 1);
        assert(slice_equal(r->key, key) && slice_equal(r->value, value));
    }
    assert(block_next(r) == 0);
    free(w);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct block_reader *r = calloc(1, sizeof *r);

    assert(r != NULL);
    block_open(r, (struct slice){(const char *)data, size});
    while (block_next(r) == 1) {
        assert(r->key.len > 0 && r->key.len <= STORE_KEY_MAX);
        assert(r->value.base + r->value.len <= (const char *)r->text + BLOCK_TEXT_MAX);
    }
    round_trip(cursor_of(data, size), false, r);
    round_trip(cursor_of(data, size), true, r);
    free(r);
    return 0;
}
