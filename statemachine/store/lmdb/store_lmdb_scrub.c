/* Reading all of a store, to know that it is whole: what a page hides, or a flipped bit, is found
 * else only when somebody asks for just that record.
 *
 * Every record of every tree is held against its checksum, and the trees themselves are gone
 * through page by page (store_lmdb_pages.h). No page may be in use and in the list of free ones,
 * which has no checksum: what is free is written over. That list and the trees' names are read with
 * LMDB, as every commit does; all else without its mapping, where a bad sector ends the process.
 *
 * Who wants to go through a table for itself does it the same way: that is faster than any other.
 */
#include "statemachine/store/lmdb/store_lmdb.h"
#include "statemachine/store/lmdb/store_lmdb_pages.h"

struct scrub {
    struct store_lmdb *s;
    struct store_watch watch;
    struct lmdb_pages pages;
    struct fault *fault;

    /* The tree that is being read. */
    enum store_table table;
    uint64_t run;
    bool counted;
    uint64_t nth;
    bool left; /* by a commit that never came: nobody reads its records */

    /* Who wants the records, or NULL; it had enough. */
    bool (*take)(void *context, struct slice key, struct slice value);
    void *context;
    bool enough;
    struct store_rows rows;
};

static bool take_rows(struct scrub *c, struct slice key, struct slice stored)
{
    int rc = store_rows_open(c->s, c->table, c->run, store_lmdb_val(key), store_lmdb_val(stored),
                             &c->rows, c->fault);

    for (; rc == 0; rc = store_rows_next(c->s, c->table, &c->rows, c->fault)) {
        c->enough = !c->take(c->context, c->rows.key, c->rows.value);
        if (c->enough || !c->rows.more) {
            return !c->enough;
        }
    }
    return false;
}

static bool check_record(void *context, struct slice key, struct slice value)
{
    struct scrub *c = context;
    uint64_t nth;

    if (c->left) {
        return true;
    }
    if (c->take != NULL && store_table_is(c->table, STORE_PACKED)) {
        return take_rows(c, key, value);
    }
    if (store_lmdb_take(c->s, c->table, c->run, store_lmdb_val(key), store_lmdb_val(value), &value,
                        c->fault) < 0) {
        return false;
    }
    if (c->counted) {
        if (store_lmdb_take_nth(c->s, c->table, &value, &nth, c->fault) != 0) {
            return false;
        }
        if (nth != c->nth++) {
            store_lmdb_damaged_table(c->s, c->table, "a record is missing", c->fault);
            return false;
        }
    }
    c->enough = c->take != NULL && !c->take(c->context, key, value);
    return !c->enough;
}

/* The file, to read it without LMDB. 0, or an error as LMDB's. */
static int begin_pages(const struct store_lmdb *s, struct lmdb_pages *pages)
{
    mdb_filehandle_t fd;
    MDB_envinfo info;
    MDB_stat stat;
    int rc;

    if ((rc = mdb_env_info(s->env, &info)) != 0 || (rc = mdb_env_stat(s->env, &stat)) != 0 ||
        (rc = mdb_env_get_fd(s->env, &fd)) != 0) {
        return rc;
    }
    return lmdb_pages_begin(pages, fd, stat.ms_psize, (uint64_t)info.me_last_pgno + 1);
}

/* A tree of the reader's moment. */
static int find_tree(const struct store_lmdb *s, const char *name, struct lmdb_tree *tree)
{
    MDB_val k = {strlen(name), (void *)(uintptr_t)name}, v;
    int rc = mdb_get(s->read, s->unnamed, &k, &v);

    if (rc != 0 || v.mv_size != sizeof *tree) {
        return rc == 0 || rc == MDB_NOTFOUND ? MDB_CORRUPTED : rc;
    }
    memcpy(tree, v.mv_data, sizeof *tree);
    return 0;
}

/* 1, 0: stopped, -1. */
static int scrub_tree(struct scrub *c, const char *name)
{
    struct lmdb_walk walk = {
        .pages = &c->pages, .watch = c->watch, .record = check_record, .context = c};
    struct lmdb_tree tree;
    int rc = find_tree(c->s, name, &tree);

    if (rc != 0) {
        return store_lmdb_fault(c->s, name, rc, c->fault);
    }
    c->nth = 0;
    rc = lmdb_pages_walk(&walk, &tree);
    if (c->enough) {
        return 0;
    }
    return rc < 0 && walk.wrong != NULL
               ? store_lmdb_damaged_table(c->s, c->table, walk.wrong, c->fault)
               : rc;
}

/* The next commit gives these pages back: none may be another's. */
static int scrub_left(struct scrub *c, const struct store_manifest *m)
{
    bool listed[FOLD_SLOTS] = {false};
    char name[STORE_NAME_BYTES];
    unsigned i;
    int rc = 1;

    for (i = 0; i < m->n_runs; i++) {
        listed[m->runs[i].slot] = true;
    }
    c->left = true;
    for (i = 0; i < FOLD_SLOTS && rc == 1; i++) {
        rc = listed[i] ? 1 : scrub_tree(c, store_runs_name(c->table, i, name));
    }
    c->left = false;
    return rc;
}

static int scrub_standing(struct scrub *c, const struct store_manifest *m)
{
    char name[STORE_NAME_BYTES];
    unsigned i;
    int rc = 1;

    for (i = 0; i < m->n_runs && rc == 1; i++) {
        c->run = m->runs[i].number;
        c->counted = store_lmdb_is_folded(c->table) && m->runs[i].written > 0;
        rc = scrub_tree(c, store_runs_name(c->table, m->runs[i].slot, name));
    }
    c->counted = false;
    return rc;
}

/* A table in runs: what stands, and what merges have written so far. */
static int scrub_runs(struct scrub *c)
{
    const struct store_manifest *m = &c->s->runs[store_lmdb_runs_of(c->table)]->manifest;
    char name[STORE_NAME_BYTES];
    unsigned i;
    int rc = scrub_standing(c, m);

    for (i = 0; i < m->n_merges && rc == 1; i++) {
        c->run = m->merges[i].number;
        rc = scrub_tree(c, store_runs_name(c->table, m->merges[i].slot, name));
    }
    c->run = 0;
    return rc == 1 && c->s->ledger_cut && store_lmdb_is_folded(c->table) ? scrub_left(c, m) : rc;
}

/* After the trees, whose pages are marked by now. */
static int scrub_free(struct scrub *c)
{
    enum { FREE_TABLE = 0 };
    MDB_cursor *cursor;
    MDB_val k, v;
    int rc = mdb_cursor_open(c->s->read, FREE_TABLE, &cursor);

    if (rc != 0) {
        return store_lmdb_fault(c->s, "the list of free pages", rc, c->fault);
    }
    while ((rc = mdb_cursor_get(cursor, &k, &v, MDB_NEXT)) == 0) {
        const size_t *list = v.mv_data; /* a count, then so many page numbers */
        size_t i;

        if (v.mv_size < sizeof *list || list[0] > v.mv_size / sizeof *list - 1) {
            rc = MDB_CORRUPTED;
        }
        for (i = 1; rc == 0 && i <= list[0]; i++) {
            rc = lmdb_pages_take(&c->pages, list[i], 1) ? 0 : MDB_CORRUPTED;
        }
        if (rc != 0) {
            break;
        }
    }
    mdb_cursor_close(cursor);
    return rc == MDB_NOTFOUND ? 1 : store_lmdb_fault(c->s, "the list of free pages", rc, c->fault);
}

/* Most of a file is its ledger, which is seldom read again: it is the first, and does not stay in
 * memory. What those who play need comes after it, and does. */
static int scrub_ledger(struct scrub *c)
{
    int rc;

    c->table = TABLE_LEDGER;
    c->pages.once = true;
    rc = scrub_tree(c, store_lmdb_names[TABLE_LEDGER]);
    lmdb_pages_let_go(&c->pages);
    c->pages.once = false;
    return rc;
}

int store_lmdb_scrub(void *impl, struct store_watch watch, struct fault *fault)
{
    struct scrub c = {.s = impl, .watch = watch, .fault = fault};
    int rc = begin_pages(c.s, &c.pages), t;

    if (rc != 0) {
        store_lmdb_fault(c.s, "read all of it", rc, fault);
        return -1;
    }
    rc = scrub_ledger(&c);
    for (t = 0; t < TABLE_COUNT && rc == 1; t++) {
        c.table = t;
        if (!c.s->absent[t] && t != TABLE_LEDGER) {
            rc = store_lmdb_runs_of(t) < 0 ? scrub_tree(&c, store_lmdb_names[t]) : scrub_runs(&c);
        }
    }
    if (rc == 1) {
        rc = scrub_free(&c);
    }
    lmdb_pages_end(&c.pages);
    return rc < 0 ? -1 : rc;
}

int store_lmdb_each(void *impl, enum store_table table,
                    bool (*take)(void *context, struct slice key, struct slice value),
                    void *context, struct fault *fault)
{
    struct store_lmdb *s = impl;
    struct scrub c = {.s = s, .fault = fault, .table = table, .take = take, .context = context};
    int runs = store_lmdb_runs_of(table), rc;

    if (s->absent[table]) {
        return 1;
    }
    rc = begin_pages(s, &c.pages);
    if (rc != 0) {
        return store_lmdb_fault(s, "read a whole table", rc, fault);
    }
    c.pages.ahead = true;
    rc = runs < 0 ? scrub_tree(&c, store_lmdb_names[table])
                  : scrub_standing(&c, &s->runs[runs]->manifest);
    store_rows_release(&c.rows);
    lmdb_pages_end(&c.pages);
    return rc;
}
