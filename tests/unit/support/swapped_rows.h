/* Swaps two records of a leaf in a closed store's file. Every checksum stays right, because only
 * the page's offsets change places. */
#ifndef FLORIN_SWAPPED_ROWS_H
#define FLORIN_SWAPPED_ROWS_H

#include "tests/unit/support/machine_fixture.h"

#include "statemachine/store/lmdb/store_lmdb.h"

constexpr int LEAVES_MAX = 1024;

struct leaf {
    off_t at; /* in the file */
    unsigned n_records;
};

struct leaves {
    struct leaf all[LEAVES_MAX];
    size_t n;
};

static inline void add_leaves_of_tree(struct leaves *leaves, const struct store_lmdb *s,
                                      MDB_dbi dbi)
{
    MDB_cursor *cursor;
    MDB_val key, value;

    assert_int_equal(mdb_cursor_open(s->read, dbi, &cursor), 0);
    while (mdb_cursor_get(cursor, &key, &value, MDB_NEXT) == 0) {
        const size_t at =
            (size_t)((const uint8_t *)key.mv_data - s->map) / s->page_bytes * s->page_bytes;
        const uint8_t *page = s->map + at;

        if (lmdb_page_nodes(page) > 1 && lmdb_page_node(page, 0).key.base == key.mv_data) {
            assert_true(leaves->n < LEAVES_MAX);
            leaves->all[leaves->n++] = (struct leaf){(off_t)at, lmdb_page_nodes(page)};
        }
    }
    mdb_cursor_close(cursor);
}

/* Finds the leaves with at least two records, in all runs of a table. */
static inline void find_leaves(const char *path, enum store_table table, struct leaves *leaves)
{
    struct store store;
    struct fault fault;

    assert_int_equal(store_lmdb_open_file(&store, path, &fault), 0);
    const struct store_lmdb *s = store.impl;

    leaves->n = 0;
    if (store_lmdb_runs_of(table) < 0) {
        add_leaves_of_tree(leaves, s, s->trees[table].dbi);
    } else {
        const struct store_runs *runs = s->runs[store_lmdb_runs_of(table)];

        for (unsigned i = 0; i < runs->manifest.n_runs; i++) {
            add_leaves_of_tree(leaves, s, runs->gets[runs->manifest.runs[i].slot].dbi);
        }
    }
    store.close(store.impl);
}

/* Swaps the records `first` and `first + 1`. A second call undoes that. */
static inline void swap_records(int fd, struct leaf leaf, unsigned first)
{
    uint16_t offsets[2];
    const off_t at = leaf.at + (off_t)(sizeof(struct page_head) + first * sizeof *offsets);

    assert_int_equal(pread(fd, offsets, sizeof offsets, at), sizeof offsets);
    const uint16_t swapped[] = {offsets[1], offsets[0]};

    assert_int_equal(pwrite(fd, swapped, sizeof swapped, at), sizeof swapped);
}

#endif
