/* Keeps a shortlist: the keys of a table whose rows may still be open.
 *
 * A shortlist only saves time. A scan uses the list only while it is whole, and otherwise reads the
 * whole table, so a lost or overflowed list hides no open row. A full list is emptied instead of
 * growing, because an addition moves the later keys while bets wait.
 *
 * A voided list can become whole again from a scan of a checkpoint. A checkpoint from before the
 * voiding could lack rows whose keys were just dropped, which is why `whole_seq` rules it out. */
#include "statemachine/store/shortlist.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/base/alloc.h"
#include "statemachine/store/changes.h"

struct slice shortlist_at(const struct shortlist *list, size_t index)
{
    assert(index < shortlist_count(list));
    return ((const struct slice *)list->keys.base)[index];
}

size_t shortlist_find(const struct shortlist *list, struct slice key)
{
    size_t low = 0;

    for (size_t high = shortlist_count(list); low < high;) {
        const size_t middle = low + (high - low) / 2;

        if (key_compare(shortlist_at(list, middle), key) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

void shortlist_add(struct shortlist *list, struct slice key, uint64_t seq)
{
    if (shortlist_count(list) == SHORTLIST_MAX) {
        shortlist_void(list, seq);
    }
    const size_t at = shortlist_find(list, key), n = shortlist_count(list);

    if (at == n || !slice_equal(shortlist_at(list, at), key)) {
        bytes_append(&list->keys, &key, sizeof key);
        struct slice *keys = (struct slice *)list->keys.base;

        memmove(keys + at + 1, keys + at, (n - at) * sizeof key);
        keys[at] = (struct slice){memcpy(xmalloc(key.len), key.base, key.len), key.len};
        list->next_check += at < list->next_check;
    }
    list->checks_due = MIN(list->checks_due + 2, shortlist_count(list));
}

void shortlist_remove(struct shortlist *list, size_t index)
{
    struct slice *keys = (struct slice *)list->keys.base;

    free((char *)shortlist_at(list, index).base);
    list->keys.len -= sizeof *keys;
    memmove(keys + index, keys + index + 1, list->keys.len - index * sizeof *keys);
    list->next_check -= index < list->next_check;
    list->checks_due = MIN(list->checks_due, shortlist_count(list));
}

void shortlist_void(struct shortlist *list, uint64_t seq)
{
    shortlist_release(list);
    list->whole_seq = seq + 1;
}

void shortlist_release(struct shortlist *list)
{
    for (size_t i = 0; i < shortlist_count(list); i++) {
        free((char *)shortlist_at(list, i).base);
    }
    bytes_release(&list->keys);
    *list = (struct shortlist){0};
}
