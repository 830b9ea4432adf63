#include "statemachine/store/seen.h"

#include <stdio.h>
#include <stdlib.h>

#include "statemachine/base/huge.h"
#include "statemachine/store/seen_list.h"

enum {
    WORDS_A_LINE = 8,
    KEYS_A_LINE = 40, /* 12.8 bits for each: about one of 200 unknown keys is looked up */
    BYTES_LEAST = 2 << 20,
    GROWTH = 4,              /* every step reads all keys again */
    LINES_MOST = 1 << 22,    /* 256 MiB: beyond, more unknown keys are looked up */
    STORE_BYTES_A_KEY = 256, /* roughly, with record, balance and the trees' own needs */
    HASHES_AHEAD = 16,       /* as many as a processor waits for at once */
    HASHES_A_LOOK = 4096,    /* between two looks whether to stop */
};

bool seen_has_filter(enum store_table table)
{
    return store_table_is(table, STORE_FILTERED);
}

static void filter_make(struct seen_filter *f, size_t n_lines)
{
    f->words = calloc(n_lines, WORDS_A_LINE * sizeof *f->words);
    if (f->words == NULL) {
        fprintf(stderr, "level=fatal msg=\"out of memory for the filter of known ids\"\n");
        abort();
    }
    huge_advise(f->words, n_lines * WORDS_A_LINE * sizeof *f->words);
    f->n_lines = n_lines;
    f->keys = 0;
}

/* The low bits of a hash choose the line, and all that the list keeps the eight bits in it. */
static uint64_t *line_of(const struct seen_filter *f, uint64_t hash)
{
    return f->words + (hash & (f->n_lines - 1)) * WORDS_A_LINE;
}

/* The two bits of word 0 to 3; the words stand in the half of the line that one more bit says. */
static uint64_t bits_of(uint64_t mixed, unsigned word)
{
    return UINT64_C(1) << (mixed >> (12 * word) & 63) | UINT64_C(1)
                                                            << (mixed >> (12 * word + 6) & 63);
}

/* Spreads the hash again: its low bits have chosen the line. */
static uint64_t mix(uint64_t hash)
{
    hash &= SEEN_HASH_MASK;
    hash = (hash ^ hash >> 32) * UINT64_C(0xd6e8feb86659fd93);
    return hash ^ hash >> 32;
}

static uint64_t *half_of(uint64_t *line, uint64_t mixed)
{
    return line + (mixed >> 48 & 1) * (WORDS_A_LINE / 2);
}

/* Into a filter that only the loop has. */
static void filter_add(struct seen_filter *f, uint64_t hash)
{
    uint64_t mixed = mix(hash);
    uint64_t *half = half_of(line_of(f, hash), mixed);
    uint64_t missing = 0;
    unsigned i;

    for (i = 0; i < WORDS_A_LINE / 2; i++) {
        missing |= bits_of(mixed, i) & ~half[i];
        half[i] |= bits_of(mixed, i);
    }
    f->keys += missing != 0;
}

/* Into one that two threads fill. Whether it was new. */
static bool filter_share(const struct seen_filter *f, uint64_t hash)
{
    uint64_t mixed = mix(hash);
    uint64_t *half = half_of(line_of(f, hash), mixed);
    uint64_t missing = 0;
    unsigned i;

    for (i = 0; i < WORDS_A_LINE / 2; i++) {
        missing |=
            bits_of(mixed, i) & ~__atomic_fetch_or(&half[i], bits_of(mixed, i), __ATOMIC_RELAXED);
    }
    return missing != 0;
}

static bool filter_has(const struct seen_filter *f, uint64_t hash)
{
    uint64_t mixed = mix(hash);
    const uint64_t *half = half_of(line_of(f, hash), mixed);
    uint64_t missing = 0;
    unsigned i;

    for (i = 0; i < WORDS_A_LINE / 2; i++) {
        missing |= bits_of(mixed, i) & ~half[i];
    }
    return missing == 0;
}

static void begin_next(struct seen *s, size_t n_lines)
{
    filter_make(&s->next, n_lines);
    s->settled = false;
    s->n_read = 0;
}

static size_t lines_for(const struct store *store, size_t bytes)
{
    uint64_t keys = store->bytes == NULL ? 0 : store->bytes(store->impl) / STORE_BYTES_A_KEY;
    size_t n_lines = (bytes == 0 ? BYTES_LEAST : bytes) / (WORDS_A_LINE * sizeof(uint64_t));

    while (n_lines < LINES_MOST && n_lines * KEYS_A_LINE < 2 * keys) {
        n_lines *= 2;
    }
    return n_lines;
}

void seen_init(struct seen *s, const struct store *store, size_t bytes)
{
    *s = (struct seen){.settled = false};
    if (store->commit != NULL) {
        begin_next(s, lines_for(store, bytes));
        seen_settle(s);
    }
}

void seen_release(struct seen *s)
{
    free(s->whole.words);
    free(s->next.words);
}

void seen_add(struct seen *s, enum store_table table, uint64_t hash)
{
    if (!seen_has_filter(table)) {
        return;
    }
    if (s->next.words != NULL) {
        s->next.keys += filter_share(&s->next, hash);
    }
    if (s->whole.words != NULL) {
        filter_add(&s->whole, hash);
    }
}

bool seen_never(const struct seen *s, enum store_table table, uint64_t hash)
{
    return s->whole.words != NULL && seen_has_filter(table) && !filter_has(&s->whole, hash);
}

void seen_prefetch(const struct seen *s, enum store_table table, uint64_t hash)
{
    if (s->whole.words != NULL && seen_has_filter(table)) {
        __builtin_prefetch(line_of(&s->whole, hash));
    }
}

bool seen_is_full(const struct seen *s)
{
    return s->next.words == NULL && s->whole.keys > s->whole.n_lines * KEYS_A_LINE &&
           s->whole.n_lines < LINES_MOST;
}

void seen_grow(struct seen *s)
{
    size_t n_lines = GROWTH * s->whole.n_lines;

    begin_next(s, n_lines < LINES_MOST ? n_lines : LINES_MOST);
}

void seen_settle(struct seen *s)
{
    s->settled = true;
}

bool seen_is_reading(const struct seen *s)
{
    return s->next.words != NULL;
}

bool seen_may_read(const struct seen *s)
{
    return s->next.words != NULL && s->settled;
}

/* Hashes on their way into the filter: memory takes longer than all else, so some wait for it at
 * once. */
struct reading {
    struct seen *seen;
    const atomic_bool *stop;
    size_t n;     /* how many came */
    uint64_t new; /* of them to the filter; beside what the loop reads it would slow that */
    uint64_t hashes[HASHES_AHEAD];
};

static bool take(void *context, uint64_t hash)
{
    struct reading *r = context;
    uint64_t *place = &r->hashes[r->n % HASHES_AHEAD];

    if (r->n >= HASHES_AHEAD) {
        r->new += filter_share(&r->seen->next, *place);
    }
    *place = hash;
    __builtin_prefetch(line_of(&r->seen->next, hash), 1);
    return ++r->n % HASHES_A_LOOK != 0 || !atomic_load(r->stop);
}

int seen_read(struct seen *s, const struct store *store, const atomic_bool *stop,
              struct fault *fault)
{
    struct reading r = {.seen = s, .stop = stop};
    int rc = seen_list_read(store, take, &r, fault);
    size_t i;

    for (i = 0; i < HASHES_AHEAD && i < r.n; i++) {
        r.new += filter_share(&s->next, r.hashes[i]);
    }
    s->n_read += r.new; /* a reading that was stopped has left some */
    return rc;
}

void seen_finish(struct seen *s)
{
    free(s->whole.words);
    s->whole = s->next;
    s->whole.keys += s->n_read;
    s->next = (struct seen_filter){NULL, 0, 0};
}

int seen_make(struct seen *s, const struct store *store, struct fault *fault)
{
    const atomic_bool never = false;

    begin_next(s, lines_for(store, 0));
    if (seen_read(s, store, &never, fault) != 1) {
        return -1;
    }
    seen_finish(s);
    return 0;
}
