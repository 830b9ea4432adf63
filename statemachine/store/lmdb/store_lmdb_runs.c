/* Reading a table that is kept in sorted runs.
 *
 * Ids are random, and so is who plays: in one tree, every key changes a page of its own, and a
 * checkpoint would write 4 KiB for each. So the table's part of each commit becomes a run, a tree
 * that is written in the order of its keys, page after page, and then only read. Of each key the
 * youngest run that has it counts. So that there are not too many to ask, runs are merged with each
 * other (store_lmdb_merge.c); or, of tables whose keys are mostly there already, folded into the
 * table's own tree, which is the oldest run of all (store_lmdb_fold.c).
 *
 * LMDB can't make and remove databases while other threads read. So each table has a fixed number
 * of them, the slots, all made and opened with the table: a run takes one that is empty, and is
 * emptied when it is no longer needed, which is a change like any other: older snapshots still have
 * it. Which slots hold what says the manifest; a reader has that of its own snapshot. */
#include "statemachine/store/lmdb/store_lmdb.h"

#include <stdlib.h>

#include "statemachine/base/alloc.h"
#include "statemachine/store/changes.h"
#include "statemachine/store/lmdb/store_hints.h"

static_assert(HINTS_SLOTS == FOLD_SLOTS - 1, "all but the table's own tree");

const char *store_runs_name(enum store_table table, unsigned slot, char name[STORE_NAME_BYTES])
{
    if (slot == 0) {
        return store_lmdb_names[table];
    }
    if (store_lmdb_is_folded(table) && slot == 1) { /* as when it was the only one */
        snprintf(name, STORE_NAME_BYTES, "%s.pending", store_lmdb_names[table]);
    } else {
        snprintf(name, STORE_NAME_BYTES, "%s.%u", store_lmdb_names[table], slot);
    }
    return name;
}

const char *store_runs_name_of(const struct store_lmdb *s, enum store_table table, MDB_dbi dbi,
                               char name[STORE_NAME_BYTES])
{
    unsigned slot = 0;

    while (store_lmdb_runs_of(table) >= 0 &&
           s->runs[store_lmdb_runs_of(table)]->gets[slot].dbi != dbi) {
        slot++;
    }
    return store_runs_name(table, slot, name);
}

int store_runs_open(struct store_lmdb *s, MDB_txn *txn, enum store_table table, bool create)
{
    struct store_runs *r = s->runs[store_lmdb_runs_of(table)];
    unsigned slot;
    char name[STORE_NAME_BYTES];
    int rc = 0;

    r->gets[0].dbi = r->walks[0].dbi = s->trees[table].dbi;
    for (slot = 1; slot < store_lmdb_slots(table) && rc == 0; slot++) {
        rc = mdb_dbi_open(txn, store_runs_name(table, slot, name), create ? MDB_CREATE : 0,
                          &r->gets[slot].dbi);
        r->walks[slot].dbi = r->gets[slot].dbi;
    }
    return rc;
}

void store_runs_init(struct store_lmdb *s)
{
    int i;

    s->run_least = RUN_LEAST_KEYS;
    s->spare_pages = STORE_SPARE_PAGES;
    for (i = 0; i < RUN_TABLES; i++) {
        s->runs[i] = xcalloc(1, sizeof *s->runs[i]);
    }
}

static void close_cursors(struct store_tree *trees)
{
    int slot;

    for (slot = 0; slot < RUN_SLOTS; slot++) {
        store_tree_release(&trees[slot]);
    }
}

void store_runs_release(struct store_lmdb *s)
{
    int i;

    for (i = 0; i < RUN_TABLES; i++) {
        close_cursors(s->runs[i]->gets);
        close_cursors(s->runs[i]->walks);
        store_hints_free(s->runs[i]->hints);
        free(s->runs[i]);
    }
}

void store_runs_share(struct store_lmdb *view, const struct store_lmdb *s)
{
    int i, slot;

    store_runs_init(view);
    view->unnamed = s->unnamed;
    view->run_least = s->run_least;
    for (i = 0; i < RUN_TABLES; i++) {
        view->runs[i]->lent = s->runs[i]->hints;
        for (slot = 0; slot < RUN_SLOTS; slot++) {
            view->runs[i]->gets[slot].dbi = s->runs[i]->gets[slot].dbi;
            view->runs[i]->walks[slot].dbi = s->runs[i]->gets[slot].dbi;
        }
    }
}

/* What the reader knows of the table's slots. */
static void look_at_runs(struct store_runs *r, enum store_table table)
{
    uint64_t numbers[FOLD_SLOTS] = {0};
    unsigned n;

    for (n = 0; n < r->manifest.n_runs; n++) {
        const struct store_run *run = &r->manifest.runs[n];
        struct store_tree *get = &r->gets[run->slot], *walk = &r->walks[run->slot];

        get->run = walk->run = run->number;
        get->counted = walk->counted = store_lmdb_is_folded(table) ? run->written : 0;
        if (r->hints != NULL) {
            numbers[run->slot] = run->number;
        }
    }
    if (r->hints != NULL) {
        store_hints_renew(r->hints, numbers + 1);
    }
}

int store_runs_renew(struct store_lmdb *s, struct fault *fault)
{
    unsigned t, slot;

    for (t = 0; t < TABLE_COUNT; t++) {
        struct store_runs *r;

        if (store_lmdb_runs_of(t) < 0) {
            continue;
        }
        r = s->runs[store_lmdb_runs_of(t)];
        for (slot = 0; slot < RUN_SLOTS; slot++) {
            r->gets[slot].stale = r->walks[slot].stale = true;
            r->places[slot].is = PLACE_UNKNOWN;
        }
        r->manifest.n_runs = 0;
        if (s->absent[t]) {
            continue;
        }
        if (store_manifest_load(s, s->read, t, &r->manifest, fault) != 0) {
            return -1;
        }
        look_at_runs(r, t);
    }
    return 0;
}

void store_runs_hint(struct store_lmdb *s)
{
    int i;

    for (i = MERGED_TABLES; i < RUN_TABLES; i++) {
        s->runs[i]->hints = store_hints_new();
    }
}

void store_runs_committed(struct store_lmdb *s, bool durable)
{
    int i;

    for (i = MERGED_TABLES; i < RUN_TABLES; i++) {
        store_hints_written(s->runs[i]->hints, durable);
    }
}

int store_runs_get(struct store_lmdb *s, enum store_table table, struct slice key,
                   struct slice *value, struct fault *fault)
{
    struct store_runs *r = s->runs[store_lmdb_runs_of(table)];
    /* Of the slots; the first one is the table's own tree. */
    uint64_t without = r->hints == NULL || r->manifest.n_runs < 2
                           ? 0
                           : (uint64_t)store_hints_without(r->hints, key) << 1;
    unsigned i;
    int rc = 0;

    for (i = 0; i < r->manifest.n_runs && rc == 0; i++) {
        unsigned slot = r->manifest.runs[i].slot;

        if ((without >> slot & 1) == 0) {
            rc = store_tree_get(s, table, &r->gets[slot], key, value, fault);
        }
    }
    return rc;
}
