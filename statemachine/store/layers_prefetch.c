/* Prefetches the memory of many keys together; layers.h has the contract.
 *
 * A prefetch that misses the TLB holds up the processor, and only prefetches that closely follow
 * each other overlap. So each step is a tight loop over all keys, and reads what the step before it
 * has fetched. A prefetch is not free either, so a key that one layer has skips the layers below.
 */
#include <assert.h>

#include "statemachine/store/layers.h"

struct hashes {
    uint64_t of[LAYERS_PREFETCH_MAX];
    size_t n;
};

/* Prefetches the entries that `set` has, and leaves the other keys in `hashes`. */
static void prefetch_entries(const struct changes *set, struct hashes *hashes)
{
    size_t lacking = 0;

    for (size_t i = 0; i < hashes->n; i++) {
        if (!changes_prefetch_entry(set, hashes->of[i])) {
            hashes->of[lacking++] = hashes->of[i];
        }
    }
    hashes->n = lacking;
}

void layers_prefetch(const struct layers *l, const struct layers_key *const *keys, size_t n)
{
    struct hashes rows;

    assert(n <= LAYERS_PREFETCH_MAX);
    rows.n = 0;
    for (size_t i = 0; i < n; i++) {
        if (keys[i]->len == 0) {
            continue;
        }
        const enum store_table table = (enum store_table)keys[i]->table;

        changes_prefetch(l->active, keys[i]->hash);
        if (seen_has_filter(table)) {
            seen_prefetch(&l->seen, table, keys[i]->hash); /* an id is usually new */
        } else {
            rows.of[rows.n++] = keys[i]->hash;
        }
    }
    prefetch_entries(l->active, &rows);
    for (size_t i = 0; i < rows.n; i++) {
        changes_prefetch(l->other, rows.of[i]);
        if (l->resident != NULL) {
            resident_prefetch(l->resident, rows.of[i]);
        }
    }
    prefetch_entries(l->other, &rows);
    for (size_t i = 0; l->resident != NULL && i < rows.n; i++) {
        resident_prefetch_record(l->resident, rows.of[i]);
    }
}
