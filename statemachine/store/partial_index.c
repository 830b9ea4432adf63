/* Keeps a partial index: the keys of a table whose rows may still be open.
 *
 * A partial index only saves time. A scan uses the list only while it is whole, and otherwise reads
 * the whole table, so a lost or overflowed list hides no open row. A full list is emptied instead
 * of growing, because an addition moves the later keys while bets wait.
 *
 * A voided list can become whole again from a scan of a checkpoint. A checkpoint from before the
 * voiding could lack rows whose keys were just dropped, which is why `whole_seq` rules it out. */
#include "statemachine/store/partial_index.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/base/alloc.h"
#include "statemachine/store/changes.h"

struct slice partial_index_at(const struct partial_index *list, size_t index)
{
    assert(index < partial_index_count(list));
    return ((const struct slice *)list->keys.base)[index];
}

size_t partial_index_find(const struct partial_index *list, struct slice key)
{
    size_t low = 0;

    for (size_t high = partial_index_count(list); low < high;) {
        const size_t middle = low + (high - low) / 2;

        if (key_compare(partial_index_at(list, middle), key) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

void partial_index_add(struct partial_index *list, struct slice key, uint64_t seq)
{
    if (partial_index_count(list) == PARTIAL_INDEX_MAX) {
        partial_index_void(list, seq);
    }
    const size_t at = partial_index_find(list, key), n = partial_index_count(list);

    if (at == n || !slice_equal(partial_index_at(list, at), key)) {
        bytes_append(&list->keys, &key, sizeof key);
        struct slice *keys = (struct slice *)list->keys.base;

        memmove(keys + at + 1, keys + at, (n - at) * sizeof key);
        keys[at] = (struct slice){memcpy(xmalloc(key.len), key.base, key.len), key.len};
        list->next_check += at < list->next_check;
    }
    list->checks_due = MIN(list->checks_due + 2, partial_index_count(list));
}

void partial_index_remove(struct partial_index *list, size_t index)
{
    struct slice *keys = (struct slice *)list->keys.base;

    free((char *)partial_index_at(list, index).base);
    list->keys.len -= sizeof *keys;
    memmove(keys + index, keys + index + 1, list->keys.len - index * sizeof *keys);
    list->next_check -= index < list->next_check;
    list->checks_due = MIN(list->checks_due, partial_index_count(list));
}

void partial_index_void(struct partial_index *list, uint64_t seq)
{
    partial_index_release(list);
    list->whole_seq = seq + 1;
}

void partial_index_release(struct partial_index *list)
{
    for (size_t i = 0; i < partial_index_count(list); i++) {
        free((char *)partial_index_at(list, i).base);
    }
    bytes_release(&list->keys);
    *list = (struct partial_index){0};
}
