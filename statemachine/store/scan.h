/* One table in the order of its keys, whatever layer a key's newest value is in.
 *
 * Loop thread, or a view's own. Nothing may be put and no checkpoint may end while a scan is open.
 *
 *   scan_open(&scan, l, TABLE_PLAYER);
 *   while ((rc = scan_next(&scan, &key, &value, fault)) == 1) ...
 *   scan_close(&scan); */
#ifndef FLORIN_SCAN_H
#define FLORIN_SCAN_H

#include "statemachine/store/layers.h"
#include "statemachine/store/partial_index.h"

struct scan {
    const struct layers *layers;
    enum store_table table;
    struct change **lists[2]; /* sorted: active, frozen */
    size_t n[2];
    size_t at[2];
    bool in_store; /* the store may have more */
    struct slice store_key, store_value;
    uint8_t last[STORE_KEY_MAX + 1]; /* where the store is searched from */
    size_t last_len;
    struct slice prefix;              /* borrowed; what does not begin with it ends the scan */
    const struct partial_index *only; /* borrowed; NULL: every key */
};

void scan_open(struct scan *scan, const struct layers *l, enum store_table table);
/* The first `most` keys (at least one) that begin with `prefix` and are greater than `after`
 * (empty: from the first). Takes memory for no more than those, and no sorting of the whole table.
 */
void scan_open_part(struct scan *scan, const struct layers *l, enum store_table table,
                    struct slice prefix, struct slice after, size_t most);
/* After that: visits only the keys of the partial index, if that is whole. It may lose keys
 * meanwhile.
 */
static inline void scan_restrict(struct scan *scan, const struct partial_index *list)
{
    scan->only = list->is_whole ? list : NULL;
}

/* Opening a scan walks the memtables. To read many prefixes, open one scan whose filter keeps every
 * key under them, and seek to each. The scan borrows the prefix. */
struct scan_filter {
    bool (*keeps)(const void *context, struct slice key);
    const void *context;
};
void scan_open_filtered(struct scan *scan, const struct layers *l, enum store_table table,
                        struct scan_filter filter);
/* The same for the last checkpoint alone. */
void scan_open_stored(struct scan *scan, const struct layers *l, enum store_table table);
void scan_seek(struct scan *scan, struct slice prefix);
/* Continues with the first key that is not below `key`, and goes on to the table's end. */
void scan_skip_to(struct scan *scan, struct slice key);

/* 1 and the next pair (borrowed), 0 at the end, -1 the store failed. */
int scan_next(struct scan *scan, struct slice *key, struct slice *value, struct fault *fault);
/* layers_release, for a scan that goes on. No other may be open. */
void scan_release(struct scan *scan);
void scan_close(struct scan *scan);

#endif
