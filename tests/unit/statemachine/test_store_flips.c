/* A flipped bit in any field of a table of any layout: the store answers rightly or reports damage,
 * also after it has written over the damaged page. FLIPS=n in the environment tries more. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "statemachine/store/lmdb/store_lmdb.h"
#include "statemachine/store/lmdb/store_lmdb_pages.h"
#include "tests/cluster/flips.h"
#include "tests/unit/support/ledger_fixture.h"

enum { KEYS = 700, COMMITS = 9, MORE_COMMITS = 3, LEDGER_A_COMMIT = 40, TABLES = 5 };
enum { KEY_BYTES = 120, VALUE_MAX = 3000, MAP_BYTES = 64 << 20, FLIPS = 48, HANG_S = 120 };
enum { RIGHT = 0, REFUSED = 3, WRONG = 4 };

/* In the order of commits. */
static const enum store_table tables[TABLES] = {TABLE_BALANCE, TABLE_TRANSACTION, TABLE_LEDGER,
                                                TABLE_HOLD, TABLE_WEIGHTS};

struct world {
    char folder[256], path[300];
    struct flip_map map;
    struct store store;
    struct fault fault;
    unsigned commits;
};

/* Long, so that the trees have three levels. */
static struct slice key_of(enum store_table table, unsigned i, char key[KEY_BYTES + 1])
{
    const uint64_t seq = htobe64(i + 1);

    if (table == TABLE_LEDGER) {
        memcpy(key, &seq, sizeof seq);
        return (struct slice){key, sizeof seq};
    }
    snprintf(key, KEY_BYTES + 1, "%0*u", KEY_BYTES, i);
    return (struct slice){key, KEY_BYTES};
}

static struct slice value_of(unsigned i, unsigned commit, char value[VALUE_MAX])
{
    const size_t len = i % 211 == 0 ? VALUE_MAX : 60;

    for (size_t at = 0; at < len; at++) {
        value[at] = (char)('g' + (at * at + i + commit) % 19);
    }
    snprintf(value, 16, "%u of %u", i, commit);
    return (struct slice){value, len};
}

/* The first commits write most keys, and later ones a few, so that old copies of pages remain. */
static bool writes(enum store_table table, unsigned i, unsigned commit)
{
    if (table == TABLE_LEDGER) {
        return i / LEDGER_A_COMMIT + 1 == commit;
    }
    if (table == TABLE_TRANSACTION) {
        return i * 7 % 16 == commit;
    }
    return commit <= 2 ? i % 4 == commit : i * 13 % 97 == commit || (commit == 10 && i % 2 == 1);
}

/* 0: none has. */
static unsigned last_writer(const struct world *w, enum store_table table, unsigned i)
{
    unsigned commit = w->commits;

    while (commit > 0 && !writes(table, i, commit)) {
        commit--;
    }
    return commit;
}

static int commit_next(struct world *w)
{
    static char keys[TABLES * KEYS][KEY_BYTES + 1], values[TABLES * KEYS][VALUE_MAX];
    static struct store_write all[TABLES * KEYS];
    size_t n = 0;
    int rc;

    w->commits++;
    for (unsigned at = 0; at < TABLES * KEYS; at++) {
        const enum store_table table = tables[at / KEYS];

        if (writes(table, at % KEYS, w->commits)) {
            all[n] = (struct store_write){table, key_of(table, at % KEYS, keys[n]),
                                          value_of(at % KEYS, w->commits, values[n])};
            n++;
        }
    }
    rc = w->store.commit(w->store.impl, all, n, &w->fault);
    while (rc == 0 && (rc = w->store.fold(w->store.impl, 8, &w->fault)) == 1) {
        rc = 0;
    }
    return rc == 0 ? w->store.renew(w->store.impl, &w->fault) : rc;
}

static int open_store(struct world *w)
{
    int rc = store_lmdb_open(&w->store, w->folder, MAP_BYTES, &w->fault);

    if (rc == 0) {
        store_lmdb_set_run_least(&w->store, 64);
    }
    return rc;
}

static int make(void **state, bool in_blocks)
{
    struct world *w = calloc(1, sizeof *w);

    fixture_folder(w->folder);
    snprintf(w->path, sizeof w->path, "%s/data.mdb", w->folder);
    assert_int_equal(open_store(w), 0);
    assert_int_equal(in_blocks ? w->store.pack(w->store.impl, &w->fault) : 0, 0);
    while (w->commits < COMMITS) {
        assert_int_equal(commit_next(w), 0);
    }
    w->store.close(w->store.impl);
    flip_map_load(&w->map, w->path);
    *state = w;
    return 0;
}

static int setup_rows(void **state)
{
    return make(state, false);
}

static int setup_blocks(void **state)
{
    return make(state, true);
}

static int teardown(void **state)
{
    struct world *w = *state;

    fixture_remove(w->folder);
    flip_map_release(&w->map);
    free(w);
    return 0;
}

/* Asks for key `i`, and for the first key from it on, whose number is `next`. */
static int ask(struct world *w, enum store_table table, unsigned i, unsigned next)
{
    char key[KEY_BYTES + 1], next_key[KEY_BYTES + 1], value[VALUE_MAX];
    const struct slice asked = key_of(table, i, key);
    const struct slice expected = value_of(next, last_writer(w, table, next), value);
    struct slice found, got;
    const int has = w->store.get(w->store.impl, table, asked, &got, &w->fault);

    if (has >= 0 && (has != (next == i) || (has == 1 && !slice_equal(got, expected)))) {
        return WRONG;
    }
    const int follows = w->store.seek(w->store.impl, table, asked, &found, &got, &w->fault);

    if (follows >= 0 && (follows != (next < KEYS) ||
                         (follows == 1 && !(slice_equal(found, key_of(table, next, next_key)) &&
                                            slice_equal(got, expected))))) {
        return WRONG;
    }
    return has < 0 || follows < 0 ? REFUSED : RIGHT;
}

/* A node stops at the first fault, but any of these could have been its first question. */
static int ask_all(struct world *w)
{
    int worst = RIGHT;

    for (unsigned t = 0; t < TABLES; t++) {
        for (unsigned i = 0, next = 0; i < KEYS; i++) {
            next = next < i ? i : next;
            while (next < KEYS && last_writer(w, tables[t], next) == 0) {
                next++;
            }
            const int result = ask(w, tables[t], i, next);

            worst = result > worst ? result : worst;
        }
    }
    return worst;
}

static int use(struct world *w, unsigned commits_first)
{
    int rc = open_store(w);

    while (rc == 0 && commits_first-- > 0) {
        rc = commit_next(w);
    }
    if (rc != 0) {
        return strstr(w->fault.text, w->folder) != NULL ? REFUSED : WRONG;
    }
    return ask_all(w);
}

static void put_back(const struct world *w)
{
    FILE *file = fopen(w->path, "we");

    assert_non_null(file);
    assert_int_equal(fwrite(w->map.file, 1, w->map.bytes, file), w->map.bytes);
    assert_int_equal(fclose(file), 0);
}

/* In a process of its own, since LMDB may crash. florind then names the file (node/os/crash.c). */
static int try_damage(struct world *w, const struct flip *flips, size_t n, unsigned commits_first)
{
    int status;

    for (size_t i = 0; i < n; i++) {
        flip_apply(w->path, &flips[i]);
    }
    const pid_t pid = fork();

    if (pid == 0) {
        setrlimit(RLIMIT_CORE, &(const struct rlimit){0, 0});
        signal(SIGSEGV, SIG_DFL);
        signal(SIGBUS, SIG_DFL);
        close(STDERR_FILENO);
        alarm(HANG_S);
        _exit(use(w, commits_first));
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    put_back(w);
    if (WIFEXITED(status) ? WEXITSTATUS(status) == WRONG : WTERMSIG(status) == SIGALRM) {
        fail_msg("%s, after %u commits: a wrong answer or a hang",
                 n > 0 ? flips->what : "no damage", commits_first);
    }
    return WIFEXITED(status) && WEXITSTATUS(status) == RIGHT ? RIGHT : REFUSED;
}

static void test_every_field(void **state)
{
    struct world *w = *state;
    const char *wanted = getenv("FLIPS");
    const unsigned n = wanted == NULL ? FLIPS : (unsigned)strtoul(wanted, NULL, 10);
    uint64_t random = 1;
    unsigned refused = 0;

    assert_int_equal(try_damage(w, NULL, 0, MORE_COMMITS), RIGHT);
    for (unsigned i = 0; i < n; i++) {
        /* Not FLIP_META: a bit there can bring back the commit before, which the log continues. */
        const struct flip f = flip_choose(&w->map, i % FLIP_META, &random);

        refused += try_damage(w, &f, 1, i / FLIP_META % 2 * MORE_COMMITS) == REFUSED;
    }
    assert_true(refused > n / 3);
}

static void test_hidden_records(void **state)
{
    struct world *w = *state;
    uint64_t random = 1;
    struct flip f;

    for (unsigned t = 0; t < TABLES; t++) {
        assert_true(flip_hiding(&w->map, store_lmdb_names[tables[t]], &random, &f));
        assert_int_equal(try_damage(w, &f, 1, 0), REFUSED);
        assert_int_equal(try_damage(w, &f, 1, MORE_COMMITS), REFUSED);
    }
}

/* Another leaf that begins with the same key, and differs; 0 if there is none. */
static uint64_t old_copy_of(const struct flip_map *m, uint64_t number)
{
    const uint8_t *leaf = m->file + number * m->page_bytes;

    for (uint64_t other = META_PAGES; other < m->bytes / m->page_bytes; other++) {
        const uint8_t *page = m->file + other * m->page_bytes;

        if (other != number && lmdb_page_head(leaf).kind == PAGE_LEAF &&
            lmdb_page_check(page, m->page_bytes, other, PAGE_LEAF) == NULL &&
            slice_equal(lmdb_page_node(page, 0).key, lmdb_page_node(leaf, 0).key) &&
            memcmp(lmdb_page_node(page, 0).behind, lmdb_page_node(leaf, 0).behind, 64) == 0) {
            return other;
        }
    }
    return 0;
}

/* A page number leads to the free page that held the leaf before, whose checksums are all valid. */
static void test_old_copy_of_a_page(void **state)
{
    struct world *w = *state;
    const struct flip_map *m = &w->map;
    unsigned tried = 0;

    for (const struct flip_place *p = m->places; p < m->places + m->n && tried < 3; p++) {
        if (p->field != FLIP_CHILD || p->in_leaf || !flip_is_in(p, "hold")) {
            continue;
        }
        const uint64_t number = load_le32(m->file + p->at), old = old_copy_of(m, number);
        struct flip flips[] = {flip_bit(p, 0), flip_bit(p, 8)};

        if (old != 0) {
            flips[0].mask = (uint8_t)(number ^ old);
            flips[1].mask = (uint8_t)((number ^ old) >> 8);
            assert_int_equal(try_damage(w, flips, 2, tried++ % 2), REFUSED);
        }
    }
    assert_int_equal(tried, 3);
}

/* What has no checksum: the free list's keys, the format record, and the name of an unused run. */
static bool is_bookkeeping(const struct flip_map *m, const struct flip_place *p)
{
    return (p->field == FLIP_KEY && flip_is_in(p, FLIP_FREE)) ||
           (p->field == FLIP_VALUE && p->len == 2 && flip_is_in(p, FLIP_NAMES)) ||
           (p->field == FLIP_KEY && p->len == 8 && memcmp(m->file + p->at, "round.17", 8) == 0);
}

/* If a running node's scrub passes, as before a backup, the file opens and works. */
static void test_a_scrubbed_file_works(void **state)
{
    struct world *w = *state;
    const struct flip_map *m = &w->map;
    unsigned found = 0;
    struct store view;

    for (const struct flip_place *p = m->places; p < m->places + m->n; p++) {
        for (unsigned bit = 0; is_bookkeeping(m, p) && bit < 16; bit += p->len == 2 ? 1 : 3) {
            const struct flip f = flip_bit(p, bit);

            assert_int_equal(open_store(w), 0);
            assert_int_equal(w->store.view(w->store.impl, &view, &w->fault), 0);
            flip_apply(w->path, &f);
            const int rc = view.scrub(view.impl, (struct store_watch){0}, &w->fault);

            view.close(view.impl);
            w->store.close(w->store.impl);
            put_back(w);
            found += rc != 1;
            if (try_damage(w, &f, 1, rc == 1 ? MORE_COMMITS : 0) != RIGHT && rc == 1) {
                fail_msg("the scrub missed %s", f.what);
            }
        }
    }
    assert_true(found > 16);
}

/* LMDB would take another of the two first pages for the newer than we do. */
static void test_transaction_numbers(void **state)
{
    struct world *w = *state;
    const size_t at = sizeof(struct page_head) + offsetof(struct lmdb_meta, transaction);

    for (size_t page = 0; page < META_PAGES; page++) {
        const struct flip f = {.at = page * w->map.page_bytes + at, .mask = 1};

        flip_apply(w->path, &f);
        assert_int_equal(open_store(w), -1);
        assert_non_null(strstr(w->fault.text, "first two pages"));
        flip_apply(w->path, &f);
    }
}

static void test_root_in_the_first_pages(void **state)
{
    struct world *w = *state;
    const struct flip_place *p = w->map.places;

    while (p->field != FLIP_TREE || !flip_is_in(p, "hold")) {
        p++;
    }
    memset(w->map.file + p->at + p->len, 0, sizeof(uint64_t));
    put_back(w);
    assert_int_equal(open_store(w), -1);
    assert_non_null(strstr(w->fault.text, "a table's root"));
}

/* ---- the scrub in parts ---- */

/* With `writing`, it commits between the first parts. */
static int scrub_in_parts(struct world *w, bool writing, unsigned *parts)
{
    struct store_scrub_position at = {0};
    struct store view;
    int rc = 0;

    for (*parts = 0; rc == 0; ++*parts) {
        assert_int_equal(w->store.view(w->store.impl, &view, &w->fault), 0);
        rc = view.scrub_part(view.impl, &at, 24 << 10, (struct store_watch){0}, &w->fault);
        view.close(view.impl);
        assert_int_equal(writing && *parts < 30 && *parts % 3 == 0 ? commit_next(w) : 0, 0);
    }
    return rc;
}

static void test_scrub_beside_commits(void **state)
{
    struct world *w = *state;
    unsigned parts;

    assert_int_equal(open_store(w), 0);
    assert_int_equal(scrub_in_parts(w, true, &parts), 1);
    assert_true(parts > 10);
    assert_int_equal(ask_all(w), RIGHT);
    w->store.close(w->store.impl);
}

/* The store is open before the damage, as on a running node. */
static void test_scrub_reads_every_page(void **state)
{
    struct world *w = *state;
    const struct flip_map *m = &w->map;
    unsigned parts, pages = 0;

    assert_int_equal(open_store(w), 0);
    for (const struct flip_place *p = m->places; p < m->places + m->n; p++) {
        if (p->field != FLIP_PAGE_NUMBER) {
            continue;
        }
        const struct flip f = flip_bit(p, 40);

        flip_apply(w->path, &f);
        if (scrub_in_parts(w, false, &parts) != -1 || !store_lmdb_is_damage(&w->fault)) {
            fail_msg("the scrub missed %s", f.what);
        }
        flip_apply(w->path, &f);
        pages++;
    }
    assert_true(pages > 50);
    assert_int_equal(scrub_in_parts(w, false, &parts), 1);
    w->store.close(w->store.impl);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_hidden_records, setup_rows, teardown),
        cmocka_unit_test_setup_teardown(test_hidden_records, setup_blocks, teardown),
        cmocka_unit_test_setup_teardown(test_old_copy_of_a_page, setup_rows, teardown),
        cmocka_unit_test_setup_teardown(test_every_field, setup_rows, teardown),
        cmocka_unit_test_setup_teardown(test_every_field, setup_blocks, teardown),
        cmocka_unit_test_setup_teardown(test_a_scrubbed_file_works, setup_blocks, teardown),
        cmocka_unit_test_setup_teardown(test_transaction_numbers, setup_rows, teardown),
        cmocka_unit_test_setup_teardown(test_root_in_the_first_pages, setup_rows, teardown),
        cmocka_unit_test_setup_teardown(test_scrub_beside_commits, setup_rows, teardown),
        cmocka_unit_test_setup_teardown(test_scrub_reads_every_page, setup_blocks, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
