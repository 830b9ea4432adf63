/* Stores the index of open plays; open_plays.h has the contract.
 *
 * The store deletes nothing, so an index with a key for each play would have to pass every decided
 * one. This index is a tree of bitmaps instead. At height 0, a bit stands for a seq. Higher up, a
 * bit says that a word of the height below is not zero. A missing word is zero.
 *
 * The rows share TABLE_REFERENCE with those of changed_play.c:
 *   0 'o' u8 height, u64 number    u64 the bits from 64 * number on */
#include "statemachine/state/open_plays.h"

#include "statemachine/state/state_private.h"

enum { WORD_BITS = 64, HEIGHTS = 11 /* 64^11 bits cover every seq */, KEY_BYTES = 11 };

static struct slice key_of(unsigned height, uint64_t number, char out[static KEY_BYTES])
{
    out[0] = 0;
    out[1] = 'o';
    out[2] = (char)height;
    store_le64((uint8_t *)out + 3, number);
    return (struct slice){out, KEY_BYTES};
}

static int damaged(struct fault *fault)
{
    return state_damaged(fault, "index of", slice_of("open plays"));
}

static int read_word(const struct state *s, unsigned height, uint64_t number, uint64_t *word,
                     struct fault *fault)
{
    char key[KEY_BYTES];
    struct slice value;
    const int rc =
        layers_get(&s->layers, TABLE_REFERENCE, key_of(height, number, key), &value, fault);

    *word = 0;
    if (rc != 1) {
        return rc;
    }
    if (value.len != sizeof *word) {
        return damaged(fault);
    }
    *word = load_le64((const uint8_t *)value.base);
    return 0;
}

int open_plays_set(struct state *s, uint64_t seq, bool is_open, struct fault *fault)
{
    uint64_t at = seq;

    for (unsigned height = 0; height < HEIGHTS; height++, at /= WORD_BITS) {
        const uint64_t bit = UINT64_C(1) << at % WORD_BITS;
        char key[KEY_BYTES];
        uint64_t word;

        if (read_word(s, height, at / WORD_BITS, &word, fault) != 0) {
            return -1;
        }
        bytes_clear(&s->value);
        bytes_append_u64(&s->value, is_open ? word | bit : word & ~bit);
        state_put(s, TABLE_REFERENCE, key_of(height, at / WORD_BITS, key));
        if ((word & ~bit) != 0) { /* the word was not zero, and still is not */
            break;
        }
    }
    return 0;
}

/* `word` has the bits at `height` from 64 * `number` on. Follows its first bit down to a seq. */
static int descend(const struct state *s, unsigned height, uint64_t number, uint64_t word,
                   bool backwards, uint64_t *seq, struct fault *fault)
{
    while (word != 0) {
        number = number * WORD_BITS + (unsigned)(backwards ? WORD_BITS - 1 - __builtin_clzll(word)
                                                           : __builtin_ctzll(word));
        if (height == 0) {
            *seq = number;
            return 1;
        }
        height--;
        if (read_word(s, height, number, &word, fault) != 0) {
            return -1;
        }
    }
    return damaged(fault);
}

int open_plays_find(const struct state *s, uint64_t *seq, bool backwards, struct fault *fault)
{
    uint64_t at = *seq;

    for (unsigned height = 0; height < HEIGHTS; height++, at /= WORD_BITS) {
        const uint64_t bit = UINT64_C(1) << at % WORD_BITS;
        const uint64_t beyond = backwards ? bit - 1 : ~(bit | (bit - 1));
        uint64_t word;

        if (read_word(s, height, at / WORD_BITS, &word, fault) != 0) {
            return -1;
        }
        word &= height == 0 ? beyond | bit : beyond;
        if (word != 0) {
            return descend(s, height, at / WORD_BITS, word, backwards, seq, fault);
        }
    }
    return 0;
}
