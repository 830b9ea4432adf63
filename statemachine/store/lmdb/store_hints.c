#include "statemachine/store/lmdb/store_hints.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "statemachine/base/alloc.h"
#include "statemachine/base/crc32c.h"

/* A megabyte: with 16 runs of 27,000 keys each, one of a hundred look-ups in a run is in vain. */
enum {
    LINE = 32, /* places in a line of memory; a key has two of them, so that one access tells */
    LINE_BITS = 5,
    LINES = 1 << 14,
    PLACE_BITS = 16, /* one for each slot */
    PLACES = 4,      /* in a word: all of them are gone through when a run is gone */
};

/* The keys of one new run. */
struct news {
    struct news *next;
    uint64_t number;
    unsigned slot;
    size_t n;
    uint32_t hashes[];
};

struct store_hints {
    _Atomic uint64_t (*lines)[LINE / PLACES]; /* by hash: the slots that may have such a key */
    uint64_t known[HINTS_SLOTS]; /* the number of the run there whose keys all are in `lines` */
    _Atomic uint64_t is_known;   /* ... if there is one: a bit for each slot */
    struct news *writing;        /* the checkpointer's, until it is durable */

    pthread_mutex_t lock;
    struct news *written; /* durable, and not yet taken over */
};

static void free_list(struct news *list)
{
    while (list != NULL) {
        struct news *next = list->next;

        free(list);
        list = next;
    }
}

struct store_hints *store_hints_new(void)
{
    struct store_hints *h = xcalloc(1, sizeof *h);

    h->lines = xcheck(aligned_alloc(LINE * 2, sizeof *h->lines * LINES));
    memset((void *)h->lines, 0, sizeof *h->lines * LINES);
    pthread_mutex_init(&h->lock, NULL);
    return h;
}

void store_hints_free(struct store_hints *h)
{
    if (h != NULL) {
        free_list(h->writing);
        free_list(h->written);
        pthread_mutex_destroy(&h->lock);
        free(h->lines);
        free(h);
    }
}

static uint32_t hash_of(struct slice key)
{
    return crc32c(0, key.base, key.len);
}

void store_hints_write(struct store_hints *h, unsigned slot, uint64_t number,
                       const struct store_write *writes, size_t n)
{
    struct news *news = xmalloc(sizeof *news + n * sizeof *news->hashes);
    size_t i;

    *news = (struct news){.next = h->writing, .number = number, .slot = slot, .n = n};
    for (i = 0; i < n; i++) {
        news->hashes[i] = hash_of(writes[i].key);
    }
    h->writing = news;
}

void store_hints_written(struct store_hints *h, bool durable)
{
    struct news *last = h->writing;

    if (last != NULL && durable) {
        while (last->next != NULL) {
            last = last->next;
        }
        pthread_mutex_lock(&h->lock);
        last->next = h->written;
        h->written = h->writing;
        pthread_mutex_unlock(&h->lock);
    } else {
        free_list(h->writing);
    }
    h->writing = NULL;
}

static _Atomic uint64_t *line_of(const struct store_hints *h, uint32_t hash)
{
    return h->lines[hash >> 2 * LINE_BITS & (LINES - 1)];
}

/* Only the loop changes any: others may look meanwhile, and no more is promised to them than that
 * this is no data race. */
static uint64_t look(const _Atomic uint64_t *at)
{
    return atomic_load_explicit(at, memory_order_relaxed);
}

static void change(_Atomic uint64_t *at, uint64_t slots)
{
    atomic_store_explicit(at, slots, memory_order_relaxed);
}

/* The two places of a key in its line. */
static unsigned first_place(uint32_t hash)
{
    return hash & (LINE - 1);
}

static unsigned second_place(uint32_t hash)
{
    return hash >> LINE_BITS & (LINE - 1);
}

static uint16_t slots_at(const _Atomic uint64_t *line, unsigned place)
{
    return (uint16_t)(look(&line[place / PLACES]) >> place % PLACES * PLACE_BITS);
}

static void add_at(_Atomic uint64_t *line, unsigned place, unsigned slot)
{
    _Atomic uint64_t *word = &line[place / PLACES];

    change(word, look(word) | UINT64_C(1) << (place % PLACES * PLACE_BITS + slot));
}

static void add(struct store_hints *h, unsigned slot, uint32_t hash)
{
    add_at(line_of(h, hash), first_place(hash), slot);
    add_at(line_of(h, hash), second_place(hash), slot);
}

/* Nobody's keys are in these slots any more. */
static void forget(struct store_hints *h, uint16_t slots)
{
    _Atomic uint64_t *at = h->lines[0], *end = h->lines[LINES];
    uint64_t others = ~(slots * (UINT64_MAX / UINT16_MAX)); /* the same in each place */

    for (; slots != 0 && at < end; at++) {
        change(at, look(at) & others);
    }
}

void store_hints_renew(struct store_hints *h, const uint64_t numbers[static HINTS_SLOTS])
{
    struct news *written, *news;
    uint16_t gone = 0;
    unsigned i;
    size_t k;

    pthread_mutex_lock(&h->lock);
    written = h->written;
    h->written = NULL;
    pthread_mutex_unlock(&h->lock);

    for (i = 0; i < HINTS_SLOTS; i++) {
        if (h->known[i] != 0 && h->known[i] != numbers[i]) {
            gone |= (uint16_t)(1 << i);
            h->known[i] = 0;
            change(&h->is_known, look(&h->is_known) & ~(UINT64_C(1) << i));
        }
    }
    forget(h, gone);
    for (news = written; news != NULL; news = news->next) {
        if (numbers[news->slot] == news->number) {
            for (k = 0; k < news->n; k++) {
                add(h, news->slot, news->hashes[k]);
            }
            h->known[news->slot] = news->number;
            change(&h->is_known, look(&h->is_known) | UINT64_C(1) << news->slot);
        }
    }
    free_list(written);
}

uint32_t store_hints_without(const struct store_hints *h, struct slice key)
{
    uint32_t hash = hash_of(key);
    const _Atomic uint64_t *line = line_of(h, hash);
    uint16_t may = slots_at(line, first_place(hash)) & slots_at(line, second_place(hash));

    return (uint32_t)look(&h->is_known) & (uint16_t)~may;
}
