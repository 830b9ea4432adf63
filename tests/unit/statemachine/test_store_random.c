/* Folded and merged tables and the ledger against a model that remembers everything, at random:
 * commits of any size, in parts and whole, parts of folds, views, reopening, copies, the start of
 * blocks, and disks that are full at any write, also between the parts of a commit. What is read is
 * the commit that the reader has seen last. SEED=n ROUNDS=n STEPS=n: others. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <errno.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include "statemachine/store/changes.h"
#include "statemachine/store/lmdb/store_lmdb.h"
#include "tests/unit/support/ledger_fixture.h"

enum {
    TABLES = 7,
    KEYS = 1200,
    VALUE_MAX = 2600,
    VIEWS = 2,
    MAP_BYTES = 256 << 20,
    LEDGER_MAX = 60000,
    LEDGER_A_COMMIT = 600,
};

static const enum store_table tables[TABLES] = {TABLE_META,        TABLE_PLAYER,  TABLE_BALANCE,
                                                TABLE_TRANSACTION, TABLE_SESSION, TABLE_TOKEN,
                                                TABLE_ROUND};

/* ---- a disk that is full from some write on; LMDB's calls come here ---- */

static long writes_left = -1; /* -1: there is room */

static bool is_full(off_t at)
{
    if (writes_left < 0 || at < 2 * 4096) { /* LMDB does not survive a meta page that failed */
        return false;
    }
    if (writes_left > 0) {
        writes_left--;
        return false;
    }
    errno = ENOSPC;
    return true;
}

ssize_t pwrite(int fd, const void *data, size_t len, off_t at)
{
    return is_full(at) ? -1 : syscall(SYS_pwrite64, fd, data, len, at);
}

ssize_t writev(int fd, const struct iovec *v, int n)
{
    return is_full(1 << 20) ? -1 : syscall(SYS_writev, fd, v, n);
}

/* ---- the model ---- */

struct model {
    unsigned last[TABLES][KEYS]; /* the commit that wrote it; 0: none */
    unsigned records;            /* of the ledger, from 1 on, */
    uint16_t tries[LEDGER_MAX];  /* and in which try each was written */
};

struct view {
    bool open;
    struct store store;
    struct model model;
};

struct world {
    char folder[256];
    struct store store;
    struct model durable, seen;
    struct view views[VIEWS];
    unsigned commits, tries;
    uint64_t random;
    struct fault fault;
    unsigned refused, folds, most_waiting;
};

static unsigned pick(struct world *w, unsigned n)
{
    w->random = w->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (unsigned)(w->random >> 33) % n;
}

static struct slice key_of(unsigned i, char text[static 24])
{
    return (struct slice){text, (size_t)snprintf(text, 24, "k%05u%.*s", i / 2,
                                                 (int)(i % 2 * (1 + i % 9)), "----------")};
}

static struct slice value_of(unsigned t, unsigned i, unsigned commit, char text[static VALUE_MAX])
{
    size_t len = (i + commit) % 61 == 0 ? VALUE_MAX - 1 : 24 + (i * 7 + commit) % 50;

    memset(text, 'v', len);
    text[snprintf(text, 24, "%u %u %u", t, i, commit)] = ' ';
    return (struct slice){text, len};
}

static void expect_get(struct store *store, const struct model *m, unsigned t, unsigned i)
{
    char key[24], value[VALUE_MAX];
    struct slice got;
    struct fault fault = {{0}};
    int rc = store->get(store->impl, tables[t], key_of(i, key), &got, &fault);

    if (rc != (m->last[t][i] != 0)) {
        fail_msg("table %u key %u: %d, last written by %u: %s", t, i, rc, m->last[t][i],
                 rc < 0 ? fault.text : "");
    }
    if (rc == 1 && !slice_equal(got, value_of(t, i, m->last[t][i], value))) {
        fail_msg("table %u key %u: %.*s, not of %u", t, i, 20, got.base, m->last[t][i]);
    }
}

static void expect_seek(struct store *store, const struct model *m, unsigned t, unsigned i,
                        unsigned steps)
{
    char text[25], expected[24], value[VALUE_MAX];
    struct slice from = key_of(i, text), found, got;
    struct fault fault = {{0}};

    for (; steps > 0; steps--) {
        int rc = store->seek(store->impl, tables[t], from, &found, &got, &fault);

        while (i < KEYS && m->last[t][i] == 0) {
            i++;
        }
        if (rc != (i < KEYS)) {
            fail_msg("table %u seek %u: %d %s", t, i, rc, rc < 0 ? fault.text : "");
        }
        if (rc == 0) {
            return;
        }
        assert_true(slice_equal(found, key_of(i, expected)));
        assert_true(slice_equal(got, value_of(t, i, m->last[t][i], value)));
        memcpy(text, found.base, found.len);
        text[found.len] = 0;
        from = (struct slice){text, found.len + 1};
        i++;
    }
}

static struct slice ledger_key(unsigned seq, char text[static 9])
{
    return (struct slice){text, (size_t)snprintf(text, 9, "%08u", seq % 100000000)};
}

static struct slice ledger_value(unsigned seq, unsigned try, char text[static 40])
{
    return (struct slice){text, (size_t)snprintf(text, 40, "record %u of try %u", seq, try)};
}

static void expect_record(struct store *store, const struct model *m, unsigned seq)
{
    char key[9], value[40];
    struct slice got, found;
    struct fault fault = {{0}};
    bool there = seq <= m->records;

    if (store->get(store->impl, TABLE_LEDGER, ledger_key(seq, key), &got, &fault) != there ||
        store->seek(store->impl, TABLE_LEDGER, ledger_key(seq, key), &found, &got, &fault) !=
            there) {
        fail_msg("record %u of %u: %s", seq, m->records, fault.text);
    }
    if (there && !slice_equal(got, ledger_value(seq, m->tries[seq], value))) {
        fail_msg("record %u: %.*s, not of try %u", seq, 20, got.base, m->tries[seq]);
    }
}

static void look(struct world *w, struct store *store, const struct model *m, bool all)
{
    unsigned t, i;

    for (i = 0; i < (all ? m->records : 10 % (m->records + 1)); i++) {
        expect_record(store, m, 1 + (all ? i : pick(w, m->records)));
    }
    expect_record(store, m, m->records + 1);
    expect_record(store, m, m->records + 1 + pick(w, LEDGER_A_COMMIT));

    for (t = 0; t < TABLES; t++) {
        for (i = 0; i < (all ? KEYS : 25); i++) {
            expect_get(store, m, t, all ? i : pick(w, KEYS));
        }
        expect_seek(store, m, t, all ? 0 : pick(w, KEYS), all ? KEYS + 1 : pick(w, 20));
    }
}

/* ---- what happens ---- */

static void fill_disk(struct world *w)
{
    writes_left = pick(w, 4) == 0 ? (long)pick(w, pick(w, 2) == 0 ? 4 : 60) : -1;
}

static size_t choose_records(struct world *w, struct store_write *writes, struct model *after)
{
    static char keys[LEDGER_A_COMMIT][9], values[LEDGER_A_COMMIT][40];
    unsigned n = pick(w, 3) == 0 ? pick(w, 3) : pick(w, LEDGER_A_COMMIT), i;

    for (i = 0; i < n && after->records + 1 < LEDGER_MAX; i++) {
        unsigned seq = ++after->records;

        after->tries[seq] = (uint16_t)w->tries;
        writes[i] = (struct store_write){TABLE_LEDGER, ledger_key(seq, keys[i]),
                                         ledger_value(seq, after->tries[seq], values[i])};
    }
    return i;
}

/* What the next commit writes, and the model after it. */
static size_t choose_writes(struct world *w, struct store_write *writes, struct model *after)
{
    static char keys[TABLES][KEYS][24], values[TABLES][KEYS][VALUE_MAX];
    unsigned t, i, number = w->commits + 1;
    size_t n = 0;

    *after = w->durable;
    w->tries++;
    for (t = 0; t < TABLES; t++) {
        unsigned sizes[] = {0, 1, 1 + pick(w, 256), 257 + pick(w, KEYS - 257), KEYS};
        unsigned size = sizes[pick(w, pick(w, 8) == 0 ? 5 : 4)];

        for (i = 0; i < KEYS; i++) {
            if (pick(w, KEYS) < size) {
                writes[n++] = (struct store_write){tables[t], key_of(i, keys[t][i]),
                                                   value_of(t, i, number, values[t][i])};
                after->last[t][i] = number;
            }
        }
        if (tables[t] == TABLE_TRANSACTION) { /* writes are in the order of tables */
            n += choose_records(w, writes + n, after);
        }
    }
    return n;
}

static void commit(struct world *w)
{
    static struct store_write writes[TABLES * KEYS + LEDGER_A_COMMIT];
    static struct model after;
    size_t n = choose_writes(w, writes, &after);
    int rc;

    do {
        fill_disk(w);
        rc = w->store.commit(w->store.impl, writes, n, &w->fault);
        writes_left = -1;
        if (rc != 0 && rc != STORE_NO_ROOM) {
            fail_msg("commit: %s", w->fault.text);
        }
        w->refused += rc != 0;
    } while (rc != 0 && pick(w, 2) == 0); /* the same again, or others */
    if (rc == 0) {
        w->commits++;
        w->durable = after;
    }
}

static void fold(struct world *w)
{
    unsigned parts = 100000, stop = pick(w, 3) == 0 ? parts - pick(w, 5) : 0,
             most = 1 + pick(w, 40);
    int rc = 1;

    while (rc == 1 && parts-- > stop) {
        fill_disk(w);
        rc = w->store.fold(w->store.impl, most, &w->fault);
        writes_left = -1;
        if (rc < 0 && rc != STORE_NO_ROOM) {
            fail_msg("fold: %s", w->fault.text);
        }
        w->folds += rc == 1;
        if (rc == STORE_NO_ROOM && pick(w, 3) > 0) {
            rc = 1;
        }
    }
    assert_true(stop > 0 || parts > 0); /* it ends */
}

static void renew(struct world *w)
{
    const struct store_lmdb *s = w->store.impl;
    unsigned t;

    assert_int_equal(w->store.renew(w->store.impl, &w->fault), 0);
    w->seen = w->durable;
    for (t = MERGED_TABLES; t < RUN_TABLES; t++) {
        if (s->runs[t]->manifest.n_runs > w->most_waiting + 1) {
            w->most_waiting = s->runs[t]->manifest.n_runs - 1;
        }
    }
}

static void open_store(struct world *w)
{
    if (store_lmdb_open(&w->store, w->folder, MAP_BYTES, &w->fault) != 0) {
        fail_msg("%s", w->fault.text);
    }
    store_lmdb_set_run_least(&w->store, 16);
    store_lmdb_set_part(&w->store, (size_t)16384 << pick(w, 6));
    w->seen = w->durable;
}

static void close_views(struct world *w)
{
    unsigned i;

    for (i = 0; i < VIEWS; i++) {
        if (w->views[i].open) {
            look(w, &w->views[i].store, &w->views[i].model, false);
            w->views[i].store.close(w->views[i].store.impl);
            w->views[i].open = false;
        }
    }
}

static void turn_view(struct world *w)
{
    struct view *v = &w->views[pick(w, VIEWS)];

    if (v->open) {
        look(w, &v->store, &v->model, pick(w, 4) == 0);
        v->store.close(v->store.impl);
    } else {
        assert_int_equal(w->store.view(w->store.impl, &v->store, &w->fault), 0);
        v->model = w->durable;
    }
    v->open = !v->open;
}

/* As a backup, or as the file that a killed process leaves. */
static void look_at_copy(struct world *w)
{
    const atomic_bool never = false;
    char path[300];
    struct store copy;
    FILE *f;

    snprintf(path, sizeof path, "%s/copy.mdb", w->folder);
    f = fopen(path, "w");
    assert_non_null(f);
    assert_int_equal(w->store.copy(w->store.impl, fileno(f), &w->fault), 0);
    fclose(f);
    if (store_lmdb_scrub_file(path, &never, &w->fault) != 1 ||
        store_lmdb_open_file(&copy, path, &w->fault) != 0) {
        fail_msg("%s", w->fault.text);
    }
    look(w, &copy, &w->durable, true);
    copy.close(copy.impl);
    unlink(path);
}

static void step(struct world *w)
{
    unsigned what = pick(w, 100);

    if (what < 45) {
        commit(w);
    } else if (what < 70) {
        fold(w);
    } else if (what < 88) {
        renew(w);
    } else if (what < 94) {
        turn_view(w);
    } else if (what < 98) {
        close_views(w);
        w->store.close(w->store.impl);
        open_store(w);
    } else {
        look_at_copy(w);
    }
}

static unsigned from_environment(const char *name, unsigned otherwise)
{
    const char *text = getenv(name);

    return text == NULL ? otherwise : (unsigned)strtoul(text, NULL, 10);
}

static void run(unsigned seed, unsigned steps)
{
    struct world *w = calloc(1, sizeof *w);
    unsigned i;

    w->random = seed;
    fixture_folder(w->folder);
    open_store(w);
    for (i = 0; i < steps; i++) {
        if (i == steps / 4 * (seed % 3)) { /* so that merges and the ledger have both kinds */
            assert_int_equal(w->store.pack(w->store.impl, &w->fault), 0);
            w->store.allow_retiring(w->store.impl);
        }
        step(w);
        look(w, &w->store, &w->seen, i % 50 == 0);
    }
    renew(w);
    look(w, &w->store, &w->durable, true);
    close_views(w);
    w->store.close(w->store.impl);
    open_store(w);
    look(w, &w->store, &w->durable, true);
    w->store.close(w->store.impl);
    print_message("seed %u: %u commits, %u without room, %u parts folded, %u runs waited\n", seed,
                  w->commits, w->refused, w->folds, w->most_waiting);
    fixture_remove(w->folder);
    free(w);
}

static void test_random(void **state)
{
    unsigned seed = from_environment("SEED", 1), rounds = from_environment("ROUNDS", 3), i;

    (void)state;
    for (i = 0; i < rounds; i++) {
        run(seed + i, from_environment("STEPS", 300));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_random)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
