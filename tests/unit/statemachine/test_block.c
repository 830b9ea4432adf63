/* Blocks: every row expands to the bytes that were added. SEED=n tries other rows. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include "statemachine/store/block.h"

enum { BLOCKS = 3000, ROWS_MAX = BLOCK_ROOM_MAX, UUID_CHARS = 36, HASH_LEN = 32 };

struct scene {
    uint64_t random;
    struct block_writer writer;
    struct block_reader reader;
    char text[BLOCK_TEXT_MAX + BLOCK_ROW_MAX];
    struct slice keys[ROWS_MAX], values[ROWS_MAX];
    size_t len, n_rows;
};

static size_t pick(struct scene *s, size_t n)
{
    s->random = s->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (size_t)(s->random >> 33) % n;
}

static char uuid_char(struct scene *s, size_t at)
{
    if (at == 8 || at == 13 || at == 18 || at == 23) {
        return '-';
    }
    return "0123456789abcdef"[pick(s, 16)];
}

/* Pieces of what the packing shortens, cut anywhere, and sometimes with one wrong byte. */
static struct slice make(struct scene *s, size_t len)
{
    const size_t start = s->len, end = start + len;

    while (s->len < end) {
        const size_t kind = pick(s, 6), back = 1 + pick(s, s->len + 1);
        const size_t n = kind == 0 ? UUID_CHARS : 1 + pick(s, pick(s, 4) == 0 ? 150 : 12);

        for (size_t i = 0; i < n && s->len < end; i++, s->len++) {
            char *at = &s->text[s->len];

            if (kind < 2) {
                *at = uuid_char(s, kind == 0 ? i : 0);
            } else if (kind == 2) {
                *at = 0;
            } else if (kind < 5 && back <= s->len) {
                *at = at[-(ptrdiff_t)back];
            } else {
                *at = (char)pick(s, 256);
            }
            if (pick(s, 100) == 0) {
                *at = "-/:`gAF\0\xb0\xe1"[pick(s, 10)];
            }
        }
    }
    return (struct slice){s->text + start, len};
}

/* Every other value is chained like a ledger record: the previous row's end, then a new hash. */
static struct slice make_value(struct scene *s, struct slice key, size_t len)
{
    const struct slice value = make(s, len);

    if (len >= 2 * HASH_LEN && key.base - s->text >= HASH_LEN && pick(s, 2) == 0) {
        memcpy(s->text + s->len - 2 * HASH_LEN, key.base - HASH_LEN, HASH_LEN);
    }
    return value;
}

static bool add(struct scene *s, struct slice key, struct slice value)
{
    s->keys[s->n_rows] = key;
    s->values[s->n_rows] = value;
    if (!block_add(&s->writer, key, value)) {
        return false;
    }
    s->n_rows++;
    return true;
}

/* From an allocation of its exact size, so that a sanitizer sees a read beyond it. */
static void expect_rows(struct scene *s)
{
    const struct slice packed = block_packed(&s->writer);
    char *copy = memcpy(malloc(packed.len), packed.base, packed.len);

    block_open(&s->reader, (struct slice){copy, packed.len});
    for (size_t i = 0; i < s->n_rows; i++) {
        assert_int_equal(block_next(&s->reader), 1);
        assert_true(slice_equal(s->reader.key, s->keys[i]));
        assert_true(slice_equal(s->reader.value, s->values[i]));
    }
    assert_int_equal(block_next(&s->reader), 0);
    assert_true(slice_equal(s->writer.key, s->keys[s->n_rows - 1]));
    free(copy);
}

static void random_rows_come_back(void **state)
{
    const char *seed = getenv("SEED");
    struct scene *s = *state;

    s->random = seed == NULL ? 1 : strtoull(seed, NULL, 10);
    for (int i = 0; i < BLOCKS; i++) {
        const size_t room = 1 + pick(s, BLOCK_ROOM_MAX), key_max = 1 + pick(s, STORE_KEY_MAX);
        const size_t value_max = i % 10 == 0 ? BLOCK_ROW_MAX - key_max : pick(s, 300);
        struct slice key;

        s->len = s->n_rows = 0;
        block_begin(&s->writer, room, i % 2 == 0);
        do {
            key = make(s, 1 + pick(s, key_max));
        } while (add(s, key, make_value(s, key, pick(s, value_max + 1))));
        assert_true(s->n_rows == 1 || s->writer.len + s->writer.key.len <= room);
        expect_rows(s);
    }
}

static void rows_that_pack_to_little_are_bounded_by_their_text(void **state)
{
    static const char zeros[BLOCK_ROW_MAX - 1];
    struct scene *s = *state;

    block_begin(&s->writer, BLOCK_ROOM_MAX, true);
    while (add(s, slice_of("k"), (struct slice){zeros, sizeof zeros})) {
    }
    assert_int_equal(s->n_rows, 3);
    expect_rows(s);
}

/* Stores hold these bytes, so the reader must keep their meaning. */
static void a_stored_block_keeps_its_meaning(void **state)
{
    static const char stored[] =
        "\x03\x26\x00p:\x43\x01\x23\xab\xcd"                   /* literal, hex */
        "\x7b\x00\x11\x22\x33\x44\x55\x66\x77\x88\x99\xaa\xbb" /* the tail of a UUID */
        "\x22\x83\x27\x00\xc0"                                 /* zeros, copy, end */
        "\xbf\xa6\x00!\xc0";                                   /* again, again, literal, end */
    struct block_reader *r = &((struct scene *)*state)->reader;

    block_open(r, (struct slice){stored, sizeof stored - 1});
    assert_int_equal(block_next(r), 1);
    assert_true(slice_equal(r->key, slice_of("p:0123abcd-0011-2233-4455-66778899aabb")));
    assert_true(slice_equal(r->value, (struct slice){"\0\0\0"
                                                     "0123",
                                                     7}));
    assert_int_equal(block_next(r), 1);
    assert_true(slice_equal(r->key, slice_of("p:0123abcd-0011-2233-4455-66778899aab!")));
    assert_int_equal(r->value.len, 0);
    assert_int_equal(block_next(r), 0);
}

static void a_malformed_block_is_refused(void **state)
{
#define BYTES(text) {text, sizeof(text) - 1}
    static const struct slice malformed[] = {
        BYTES("\x02\x01\x00k"),                 /* no end */
        BYTES("\x1f\x01\x00k\xc0"),             /* a literal beyond the block */
        BYTES("\x02\x02\x00k\xc0"),             /* a key beyond its row */
        BYTES("\x22\xc0"),                      /* an empty key */
        BYTES("\x02\x01\x00k\x80\x04\x00\xc0"), /* a copy from before the block */
        BYTES("\x02\x01\x00k\x81\x01\x00\xc0"), /* a copy of itself */
        BYTES("\x02\x01\x00k\xa0\xc0"),         /* no distance yet */
        BYTES("\x02\x01\x00k\xe0\xc0"),         /* an unknown operation */
    };
    struct scene *s = *state;

    for (size_t i = 0; i < sizeof malformed / sizeof *malformed; i++) {
        block_open(&s->reader, malformed[i]);
        assert_int_equal(block_next(&s->reader), -1);
    }
    memset(s->text, 0x3f, BLOCK_ROOM_MAX); /* 32 zeros each: more than a block holds */
    block_open(&s->reader, (struct slice){s->text, BLOCK_ROOM_MAX});
    assert_int_equal(block_next(&s->reader), -1);
}

static int setup(void **state)
{
    *state = calloc(1, sizeof(struct scene));
    return *state == NULL;
}

static int teardown(void **state)
{
    free(*state);
    return 0;
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(random_rows_come_back),
        TEST(rows_that_pack_to_little_are_bounded_by_their_text),
        TEST(a_stored_block_keeps_its_meaning),
        TEST(a_malformed_block_is_refused),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
