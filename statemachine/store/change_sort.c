/* A checkpoint writes each table in key order, and a memtable is not kept in that order.
 *
 * This is an MSD radix sort that finishes short ranges by insertion. Each item caches eight bytes
 * of its key, because reading a key is a cache miss. The next eight are loaded only when all items
 * of a range agree in the cached bytes. */
#include "statemachine/store/change_sort.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/base/alloc.h"
#include "statemachine/base/huge.h"

enum { INSERTION_MAX = 24, BUCKETS = 256, PREFETCH_AHEAD = 8 };

struct item {
    uint64_t digits; /* big-endian, padded with zeros */
    const struct change *entry;
};

static void load_digits(struct item *items, size_t n, size_t offset)
{
    for (size_t i = 0; i < n; i++) {
        struct slice key = change_key(items[i].entry);
        uint64_t digits = 0;

        __builtin_prefetch(items[MIN(i + PREFETCH_AHEAD, n - 1)].entry);
        if (key.len >= offset + sizeof digits) {
            memcpy(&digits, key.base + offset, sizeof digits);
        } else if (key.len > offset) {
            memcpy(&digits, key.base + offset, key.len - offset);
        }
        items[i].digits = be64toh(digits);
    }
}

static uint64_t differing_bits(const struct item *items, size_t n)
{
    uint64_t bits = 0;

    for (size_t i = 1; i < n; i++) {
        bits |= items[i].digits ^ items[0].digits;
    }
    return bits;
}

static bool precedes(struct item a, struct item b)
{
    return a.digits != b.digits ? a.digits < b.digits
                                : key_compare(change_key(a.entry), change_key(b.entry)) < 0;
}

static void insertion_sort(struct item *items, size_t n)
{
    for (size_t i = 1; i < n; i++) {
        struct item item = items[i];
        size_t at = i;

        for (; at > 0 && precedes(item, items[at - 1]); at--) {
            items[at] = items[at - 1];
        }
        items[at] = item;
    }
}

/* Not inlined, so that the counters stay out of the recursion's stack frames. */
__attribute__((noinline)) static void distribute(struct item *items, struct item *spare, size_t n,
                                                 int shift)
{
    size_t next[BUCKETS + 1] = {0};

    for (size_t i = 0; i < n; i++) {
        next[(items[i].digits >> shift) % BUCKETS + 1]++;
    }
    for (size_t bucket = 1; bucket < BUCKETS; bucket++) {
        next[bucket] += next[bucket - 1];
    }
    for (size_t i = 0; i < n; i++) {
        spare[next[(items[i].digits >> shift) % BUCKETS]++] = items[i];
    }
    memcpy(items, spare, n * sizeof *items);
}

/* `offset` is the first byte of the keys that has not been loaded into `digits`. The recursion is
 * at most one level deep for each byte of a key. */
static void radix_sort(struct item *items, struct item *spare, size_t n, size_t offset)
{
    uint64_t bits;

    while ((bits = differing_bits(items, n)) == 0 && n > 1 && offset < STORE_KEY_MAX) {
        load_digits(items, n, offset);
        offset += sizeof bits;
    }
    /* With bits == 0, the keys differ only by trailing zeros. */
    if (n <= INSERTION_MAX || bits == 0) {
        insertion_sort(items, n);
        return;
    }
    int shift = (63 - __builtin_clzll(bits)) / 8 * 8;

    distribute(items, spare, n, shift);
    for (size_t begin = 0, end = 1; begin < n; end++) {
        if (end == n || items[end].digits >> shift != items[begin].digits >> shift) {
            radix_sort(items + begin, spare, end - begin, offset);
            begin = end;
        }
    }
}

static struct store_write write_of(const struct change *entry)
{
    return (struct store_write){entry->table, change_key(entry), change_value(entry)};
}

void change_sort(struct change *const *entries, size_t n, struct store_write *out)
{
    if (n == 0 || entries[0]->table == TABLE_LEDGER) { /* records arrive in order */
        for (size_t i = 0; i < n; i++) {
            out[i] = write_of(entries[i]);
        }
        return;
    }
    struct item *items = xcheck(huge_alloc(2 * n * sizeof *items));

    for (size_t i = 0; i < n; i++) {
        items[i] = (struct item){0, entries[i]};
    }
    radix_sort(items, items + n, n, 0);
    for (size_t i = 0; i < n; i++) {
        __builtin_prefetch(items[MIN(i + PREFETCH_AHEAD, n - 1)].entry);
        out[i] = write_of(items[i].entry);
        /* changes_append does not look for the key. */
        assert(i == 0 || items[i].digits != items[i - 1].digits ||
               !slice_equal(out[i].key, out[i - 1].key));
    }
    free(items);
}
