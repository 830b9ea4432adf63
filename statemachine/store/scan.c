#include "statemachine/store/scan.h"

#include <assert.h>
#include <stdlib.h>

#include "statemachine/base/alloc.h"

static int compare_changes(const void *a, const void *b)
{
    struct change *const *x = a, *const *y = b;

    return key_compare(change_key(*x), change_key(*y));
}

/* A sorted copy: the set's own list may be read by the checkpointer at this moment. */
static void sort_list(struct scan *scan, int i, const struct changes *set,
                      struct scan_filter filter)
{
    size_t total;
    struct change *const *list = changes_of(set, scan->table, &total);

    if (total == 0) {
        return;
    }
    scan->lists[i] = xmalloc(total * sizeof(struct change *));
    for (size_t at = 0; at < total; at++) {
        if (filter.keeps == NULL || filter.keeps(filter.context, change_key(list[at]))) {
            scan->lists[i][scan->n[i]++] = list[at];
        }
    }
    qsort(scan->lists[i], scan->n[i], sizeof(struct change *), compare_changes);
}

void scan_open_stored(struct scan *scan, const struct layers *l, enum store_table table)
{
    *scan = (struct scan){.layers = l, .table = table, .in_store = true};
}

void scan_open_filtered(struct scan *scan, const struct layers *l, enum store_table table,
                        struct scan_filter filter)
{
    scan_open_stored(scan, l, table);
    sort_list(scan, 0, l->active, filter);
    if (l->frozen) {
        sort_list(scan, 1, l->other, filter);
    }
}

void scan_open(struct scan *scan, const struct layers *l, enum store_table table)
{
    scan_open_filtered(scan, l, table, (struct scan_filter){NULL, NULL});
}

void scan_seek(struct scan *scan, struct slice prefix)
{
    assert(prefix.len > 0 && prefix.len <= STORE_KEY_MAX);
    memcpy(scan->last, prefix.base, prefix.len);
    scan->last_len = prefix.len;
    scan->prefix = prefix;
    scan->in_store = true;
    scan->store_key.len = 0;
    for (int i = 0; i < 2; i++) {
        size_t low = 0, high = scan->n[i];

        while (low < high) {
            size_t middle = low + (high - low) / 2;

            if (key_compare(change_key(scan->lists[i][middle]), prefix) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        scan->at[i] = low;
    }
}

void scan_skip_to(struct scan *scan, struct slice key)
{
    scan_seek(scan, key);
    scan->prefix = slice_of("");
}

static bool begins_with(struct slice key, struct slice prefix)
{
    return key.len >= prefix.len &&
           (prefix.len == 0 || memcmp(key.base, prefix.base, prefix.len) == 0);
}

/* Puts the last of a heap, whose root has the greatest key, in its place. */
static void heap_up(struct change **heap, size_t n)
{
    size_t at = n - 1;

    while (at > 0 && compare_changes(&heap[at], &heap[(at - 1) / 2]) > 0) {
        struct change *up = heap[at];

        heap[at] = heap[(at - 1) / 2];
        heap[(at - 1) / 2] = up;
        at = (at - 1) / 2;
    }
}

/* ... and the root. */
static void heap_down(struct change **heap, size_t n)
{
    size_t at = 0;

    for (;;) {
        size_t child = 2 * at + 1;
        struct change *down = heap[at];

        if (child < n - 1 && compare_changes(&heap[child + 1], &heap[child]) > 0) {
            child++;
        }
        if (child >= n || compare_changes(&heap[child], &heap[at]) <= 0) {
            return;
        }
        heap[at] = heap[child];
        heap[child] = down;
        at = child;
    }
}

static bool is_in_part(const struct scan *scan, const struct change *c, struct slice after)
{
    return begins_with(change_key(c), scan->prefix) && key_compare(change_key(c), after) > 0;
}

/* The `most` lowest of a set's keys in the part: a heap of them, whose root is the first to go.
 *
 * The keys of a list with the newest first were put in falling order, and each would replace the
 * root. So the keys are taken from the end that has the lower one. */
static void part_list(struct scan *scan, int i, const struct changes *set, struct slice after,
                      size_t most)
{
    size_t total, n = 0;
    struct change *const *list = changes_of(set, scan->table, &total);
    struct change **heap = xmalloc(most * sizeof *heap);

    while (total > 0 && !is_in_part(scan, list[0], after)) {
        list++;
        total--;
    }
    while (total > 0 && !is_in_part(scan, list[total - 1], after)) {
        total--;
    }
    const bool falls = total > 0 && compare_changes(&list[total - 1], &list[0]) < 0;

    for (size_t taken = 0; taken < total; taken++) {
        const size_t at = falls ? total - 1 - taken : taken;

        if (!is_in_part(scan, list[at], after)) {
            continue;
        }
        if (n < most) {
            heap[n++] = list[at];
            heap_up(heap, n);
        } else if (compare_changes(&list[at], &heap[0]) < 0) {
            heap[0] = list[at];
            heap_down(heap, n);
        }
    }
    qsort(heap, n, sizeof *heap, compare_changes);
    scan->lists[i] = heap;
    scan->n[i] = n;
}

void scan_open_part(struct scan *scan, const struct layers *l, enum store_table table,
                    struct slice prefix, struct slice after, size_t most)
{
    struct slice from = after.len > 0 ? after : prefix;

    assert(most > 0 && from.len <= STORE_KEY_MAX);
    *scan = (struct scan){.layers = l, .table = table, .in_store = true, .prefix = prefix};
    if (from.len > 0) {
        memcpy(scan->last, from.base, from.len);
    }
    scan->last_len = from.len;
    if (after.len > 0) {
        scan->last[scan->last_len++] = 0; /* right behind it */
    }
    part_list(scan, 0, l->active, after, most);
    if (l->frozen) {
        part_list(scan, 1, l->other, after, most);
    }
}

void scan_release(struct scan *scan)
{
    if (scan->store_key.len > 0) { /* it waits, and is read again */
        scan->last_len = scan->store_key.len;
        scan->store_key.len = 0;
    }
    layers_release(scan->layers);
}

void scan_close(struct scan *scan)
{
    free(scan->lists[0]);
    free(scan->lists[1]);
}

/* The next search begins right behind this key: the key and one zero byte. */
static void pass(struct scan *scan, struct slice key)
{
    assert(key.len <= STORE_KEY_MAX);
    memcpy(scan->last, key.base, key.len);
    scan->last[key.len] = 0;
    scan->last_len = key.len + 1;
}

static int next_listed(struct scan *scan, struct slice *key, struct slice *value,
                       struct fault *fault)
{
    for (int rc;;) {
        const size_t at = partial_index_find(
            scan->only, (struct slice){(const char *)scan->last, scan->last_len});

        if (at == partial_index_count(scan->only) ||
            !begins_with(partial_index_at(scan->only, at), scan->prefix)) {
            return 0;
        }
        pass(scan, partial_index_at(scan->only, at));
        *key = (struct slice){(const char *)scan->last, scan->last_len - 1};
        if ((rc = layers_get(scan->layers, scan->table, *key, value, fault)) != 0) {
            return rc;
        }
    }
}

/* Loads the store's next pair unless one waits already. */
static int fill_from_store(struct scan *scan, struct fault *fault)
{
    struct slice from = {(const char *)scan->last, scan->last_len};
    int rc;

    if (!scan->in_store || scan->store_key.len > 0) {
        return 0;
    }
    rc = layers_seek_stored(scan->layers, scan->table, from, &scan->store_key, &scan->store_value,
                            fault);
    if (rc < 0) {
        return -1;
    }
    if (rc == 0 || !begins_with(scan->store_key, scan->prefix)) {
        scan->in_store = false;
        scan->store_key = (struct slice){NULL, 0};
        return 0;
    }
    if (store_table_is(scan->table, STORE_PACKED)) {
        scan->store_key = copies_add(scan->layers->copies, scan->store_key);
        scan->store_value = copies_add(scan->layers->copies, scan->store_value);
    }
    pass(scan, scan->store_key);
    return 0;
}

int scan_next(struct scan *scan, struct slice *key, struct slice *value, struct fault *fault)
{
    bool found = false;
    int i;

    if (scan->only != NULL) {
        return next_listed(scan, key, value, fault);
    }
    if (fill_from_store(scan, fault) != 0) {
        return -1;
    }
    /* From the oldest layer to the newest: with equal keys the newest one's value stays. */
    if (scan->store_key.len > 0) {
        *key = scan->store_key;
        *value = scan->store_value;
        found = true;
    }
    for (i = 1; i >= 0; i--) {
        const struct change *c;

        if (scan->at[i] == scan->n[i]) {
            continue;
        }
        c = scan->lists[i][scan->at[i]];
        if (!found || key_compare(change_key(c), *key) <= 0) {
            *key = change_key(c);
            *value = change_value(c);
            found = true;
        }
    }
    /* Step over this key wherever it stands. */
    if (found && scan->store_key.len > 0 && slice_equal(scan->store_key, *key)) {
        scan->store_key.len = 0;
    }
    for (i = 0; found && i < 2; i++) {
        if (scan->at[i] < scan->n[i] &&
            slice_equal(change_key(scan->lists[i][scan->at[i]]), *key)) {
            scan->at[i]++;
        }
    }
    return found && begins_with(*key, scan->prefix) ? 1 : 0;
}
