/* A saved filter of ids in a struct bytes, and the check that a filter denies no stored id. */
#ifndef FLORIN_FILTER_COPY_H
#define FLORIN_FILTER_COPY_H

#include "statemachine/machine_private.h"

static inline bool filter_copy_read(void *context, uint64_t offset, void *data, size_t len)
{
    const struct bytes *copy = context;

    if (offset + len > copy->len) {
        return false;
    }
    memcpy(data, copy->base + offset, len);
    return true;
}

static inline bool filter_copy_append(void *copy, const void *data, size_t len)
{
    bytes_append(copy, data, len);
    return true;
}

struct filter_probe {
    const struct layers *layers;
    enum store_table table;
};

static inline bool filter_knows(void *context, struct slice key, struct slice value)
{
    const struct filter_probe *p = context;

    (void)value;
    return !seen_never(&p->layers->seen, p->table,
                       changes_hash(p->layers->hash_key, p->table, key));
}

static inline bool filter_knows_all(const struct machine *m)
{
    const struct store *store = &m->state.layers.store;
    struct fault fault;

    for (struct filter_probe p = {&m->state.layers, 0}; p.table < TABLE_COUNT; p.table++) {
        if (seen_has_filter(p.table) &&
            store->each(store->impl, p.table, filter_knows, &p, &fault) != 1) {
            return false;
        }
    }
    return machine_knows_ids(m);
}

#endif
