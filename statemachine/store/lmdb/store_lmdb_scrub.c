/* Reading all of a store, to know that it is whole: what a page hides, or a flipped bit, is found
 * else only when somebody asks for just that record.
 *
 * Every record of every tree is held against its checksum, and the trees themselves are gone
 * through page by page (store_lmdb_pages.h). No page may be in use and in the list of free ones,
 * which has no checksum: what is free is written over. That list and the trees' names are also read
 * with LMDB; all else only without its mapping, where a bad sector ends the process.
 *
 * A scrub in parts uses a new snapshot for each, so it can neither count a tree's records nor tell
 * that two parts share a page. It finds all damage within a page.
 *
 * Who wants to go through a table for itself does it the same way: that is faster than any other.
 */
#include <unistd.h>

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
    uint64_t nth;      /* of its next record; UINT64_MAX: not known yet */
    struct slice from; /* as in struct lmdb_walk; afterwards its `next` */
    bool left;         /* by a commit that never came: nobody reads its records */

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
        c->nth = c->nth == UINT64_MAX ? nth : c->nth;
        if (nth != c->nth++) {
            store_lmdb_damaged_table(c->s, c->table, "a record is missing", c->fault);
            return false;
        }
    }
    c->enough = c->take != NULL && !c->take(c->context, key, value);
    return !c->enough;
}

/* The file, to read it without LMDB, with the reader's free pages marked. */
static int begin_pages(struct scrub *c)
{
    const struct store_lmdb *s = c->s;
    struct free_pages free = {0};
    mdb_filehandle_t fd;
    int rc;

    if ((rc = free_pages_move(&free, NULL, s->read)) != 0 ||
        (rc = mdb_env_get_fd(s->env, &fd)) != 0 ||
        (rc = lmdb_pages_begin(&c->pages, fd, s->page_bytes, free.n)) != 0) {
        free_pages_release(&free);
        store_lmdb_fault(s, "the list of free pages", rc, c->fault);
        return -1;
    }
    c->pages.seen = free.bits;
    return 0;
}

/* What opening the file will need of the names, although no running node looks at it again. */
static int scrub_names(struct store_lmdb *s, struct fault *fault)
{
    char text[STORE_NAME_BYTES];
    struct lmdb_tree root;
    int tables;
    const int format = store_lmdb_format(s, s->read, &tables, fault);

    if (format < 0) {
        return store_lmdb_damage(s, "its format", "it makes no sense", fault);
    }
    for (int t = 0; t < tables; t++) {
        for (unsigned slot = 0; slot < (store_lmdb_runs_of(t) < 0 ? 1 : store_lmdb_slots(t));
             slot++) {
            const char *name = store_runs_name(t, slot, text);
            const int rc = store_proof_root(s, s->read, name, &root);

            if (rc != 0) {
                return store_lmdb_fault(s, name, rc, fault);
            }
        }
    }
    return 1;
}

/* The two trees that LMDB keeps for itself, as a restore checks them. A write transaction keeps
 * others from committing while the first pages are read, and the reader keeps the rest. */
static int scrub_own(struct store_lmdb *s, struct fault *fault)
{
    struct lmdb_meta meta;
    MDB_txn *block = NULL;
    mdb_filehandle_t fd;
    int rc;

    if ((rc = mdb_env_get_fd(s->env, &fd)) != 0 ||
        (s->borrowed && (rc = mdb_txn_begin(s->env, NULL, 0, &block)) != 0)) {
        store_lmdb_fault(s, STORE_OWN_TREES, rc, fault);
        return -1;
    }
    const char *wrong = lmdb_pages_read_meta(fd, &meta);

    mdb_txn_abort(block); /* NULL is fine */
    wrong = wrong == NULL ? lmdb_pages_check_own(fd, &meta) : wrong;
    return wrong == NULL ? scrub_names(s, fault)
                         : store_lmdb_damage(s, STORE_OWN_TREES, wrong, fault);
}

/* 1, 0: stopped, -1. */
static int scrub_tree(struct scrub *c, const char *name)
{
    struct lmdb_walk walk = {.pages = &c->pages,
                             .watch = c->watch,
                             .record = check_record,
                             .context = c,
                             .from = c->from};
    struct lmdb_tree tree;
    int rc = store_proof_root(c->s, c->s->read, name, &tree);

    if (rc != 0) {
        return store_lmdb_fault(c->s, name, rc, c->fault);
    }
    c->nth = c->from.len == 0 ? 0 : UINT64_MAX;
    rc = lmdb_pages_walk(&walk, &tree);
    c->from = walk.next;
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
    for (i = 0; i < m->n_retired && rc == 1; i++) {
        c->run = m->retired[i].number;
        rc = scrub_tree(c, store_runs_name(c->table, m->retired[i].slot, name));
    }
    c->run = 0;
    return rc == 1 && c->s->ledger_cut && store_lmdb_is_folded(c->table) ? scrub_left(c, m) : rc;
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
    int rc, t;

    if (scrub_own(c.s, fault) < 0 || begin_pages(&c) != 0) {
        return -1;
    }
    rc = scrub_ledger(&c);
    for (t = 0; t < TABLE_COUNT && rc == 1; t++) {
        c.table = t;
        if (!c.s->absent[t] && t != TABLE_LEDGER) {
            rc = store_lmdb_runs_of(t) < 0 ? scrub_tree(&c, store_lmdb_names[t]) : scrub_runs(&c);
        }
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
    if (begin_pages(&c) != 0) {
        return -1;
    }
    c.pages.ahead = true;
    rc = runs < 0 ? scrub_tree(&c, store_lmdb_names[table])
                  : scrub_standing(&c, &s->runs[runs]->manifest);
    store_rows_release(&c.rows);
    lmdb_pages_end(&c.pages);
    return rc;
}

/* ---- in parts ---- */

struct part {
    struct scrub scrub;
    struct store_watch watch;
    uint64_t bytes; /* to read */
    bool begun;     /* a part reads at least one leaf */
};

static bool part_proceeds(void *context)
{
    struct part *p = context;
    const bool first = !p->begun;

    p->begun = true;
    return first || (p->scrub.pages.held < p->bytes &&
                     (p->watch.proceed == NULL || p->watch.proceed(p->watch.context)));
}

/* Finds the table's next tree from at->run on, by the numbers of its runs. A run that is gone was
 * checked by the merge that read it. One that is newer than at->until_run waits for the next scrub,
 * or this one might never end. */
static bool find_run(const struct store_lmdb *s, struct store_scrub_position *at,
                     struct store_run *run)
{
    const int runs = store_lmdb_runs_of(at->table);

    *run = (struct store_run){0};
    if (s->absent[at->table] || runs < 0) {
        return !s->absent[at->table] && at->run == 0;
    }
    const struct store_manifest *m = &s->runs[runs]->manifest;

    at->until_run = at->until_run == 0 ? m->next_number : at->until_run;
    run->number = at->until_run;
    for (unsigned i = 0; i < m->n_runs; i++) {
        if (m->runs[i].number >= at->run && m->runs[i].number < run->number) {
            *run = m->runs[i];
        }
    }
    for (unsigned i = 0; i < m->n_merges; i++) {
        if (m->merges[i].number >= at->run && m->merges[i].number < run->number) {
            *run = (struct store_run){.slot = m->merges[i].slot, .number = m->merges[i].number};
        }
    }
    for (unsigned i = 0; i < m->n_retired; i++) {
        if (m->retired[i].number >= at->run && m->retired[i].number < run->number) {
            *run = m->retired[i];
        }
    }
    return run->number < at->until_run;
}

/* As scrub_tree. Moves `at` to where it ended. */
static int scrub_from(struct scrub *c, const struct store_run *run, struct store_scrub_position *at)
{
    char name[STORE_NAME_BYTES];

    c->table = at->table;
    c->run = run->number;
    c->counted = store_lmdb_is_folded(c->table) && run->written > 0;
    c->from = (struct slice){(const char *)at->key, run->number == at->run ? at->key_len : 0};
    int rc = scrub_tree(c, store_runs_name(c->table, run->slot, name));

    if (rc < 0) {
        return -1;
    }
    if (c->from.len > sizeof at->key) {
        return store_lmdb_damaged_table(c->s, c->table, "a key of a wrong size", c->fault);
    }
    at->run = run->number + (rc == 1);
    at->key_len = (uint32_t)c->from.len;
    memcpy(at->key, c->from.len == 0 ? "" : c->from.base, c->from.len);
    return rc;
}

static int scrub_tables(struct scrub *c, struct store_scrub_position *at)
{
    struct store_run run;
    int rc = 1;

    while (rc == 1 && at->table < TABLE_COUNT) {
        if (find_run(c->s, at, &run)) {
            rc = scrub_from(c, &run, at);
        } else {
            *at = (struct store_scrub_position){.table = at->table + 1};
        }
    }
    return rc == 1 ? scrub_own(c->s, c->fault) : rc;
}

int store_lmdb_scrub_part(void *impl, struct store_scrub_position *at, uint64_t bytes,
                          struct store_watch watch, struct fault *fault)
{
    struct store_lmdb *s = impl;
    struct part p = {
        .scrub = {.s = s, .watch = {part_proceeds, &p}, .fault = fault},
        .watch = watch,
        .bytes = bytes,
    };
    mdb_filehandle_t fd;
    int rc = mdb_env_get_fd(s->env, &fd);
    const int direct = rc == 0 ? store_lmdb_open_direct(fd, s->page_bytes) : -1;

    if (rc == 0) {
        rc = lmdb_pages_begin(&p.scrub.pages, direct >= 0 ? direct : fd, s->page_bytes, s->free.n);
    }
    rc = rc == 0 ? scrub_tables(&p.scrub, at) : store_lmdb_fault(s, "scrub", rc, fault);
    lmdb_pages_end(&p.scrub.pages);
    if (direct >= 0) {
        close(direct);
    }
    return rc < 0 ? -1 : rc;
}
