/* Balances that wait for their place in the store: whatever is folded and whenever the process
 * ends, what is read is the last commit. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <signal.h>
#include <sys/wait.h>

#include "statemachine/base/crc32c.h"
#include "tests/unit/support/fold_scene.h"

enum { KILLS = 15 };

static void test_each_part_changes_nothing(void **state)
{
    struct scene *s = *state;
    unsigned emptied = 0;

    while (s->commits < MANY_COMMITS) {
        unsigned before;

        commit_some(s, s->commits % 5 == 0 ? FEW : SOME);
        expect_right(&s->w.store, &s->model);
        before = waiting(s);
        if (fold(s, 1) == 1) {
            expect_right(&s->w.store, &s->model);
            while (fold(s, 1) == 1) {
            }
            expect_right(&s->w.store, &s->model);
        }
        emptied += waiting(s) < before;
        assert_true(waiting(s) < FOLD_SLOTS - 1); /* parts are large enough: the next has room */
    }
    assert_true(emptied > 1);
}

static uint64_t records_in_place(struct scene *s)
{
    struct store_lmdb *impl = s->w.store.impl;
    MDB_stat stat;

    assert_int_equal(mdb_stat(impl->read, impl->trees[TABLE_BALANCE].dbi, &stat), 0);
    return stat.ms_entries;
}

static void test_all_comes_to_its_place(void **state)
{
    struct scene *s = *state;
    unsigned i, written = 0;

    commit_some(s, FEW); /* so few need not wait */
    assert_int_equal(waiting(s), 0);
    assert_int_equal(records_in_place(s), FEW);
    commit_some(s, SOME);
    commit_some(s, FEW); /* now they must */
    assert_int_equal(waiting(s), 2);
    assert_int_equal(records_in_place(s), FEW);
    fold_begun(s, 1);
    for (i = 0; i < KEYS; i++) {
        written += s->model.last[i] != 0;
    }
    while (waiting(s) > 1) { /* what waits when the fold begins is in it, what comes then is not */
        while (fold(s, 1) == 1) {
        }
        assert_int_equal(s->w.store.commit(s->w.store.impl, NULL, 0, &s->w.fault), 0);
    }
    assert_int_equal(waiting(s), 0);
    assert_int_equal(records_in_place(s), written);
    expect_right(&s->w.store, &s->model);
}

/* Runs that were folded in part when the process ended. */
static void test_begins_anew(void **state)
{
    struct scene *s = *state;
    unsigned before;

    fold_begun(s, 2);
    before = waiting(s);
    reopen(s);
    assert_int_equal(waiting(s), before);
    expect_right(&s->w.store, &s->model);
    assert_int_equal(fold(s, 1), 1);
    expect_right(&s->w.store, &s->model);
    while (waiting(s) >= before) {
        commit_some(s, SOME);
        while (fold(s, 1) == 1) {
        }
    }
    expect_right(&s->w.store, &s->model);
}

/* Nobody folds, or not enough: a commit that finds no room makes it. */
static void test_commit_makes_room(void **state)
{
    struct scene *s = *state;
    unsigned emptied = 0, before = 0;

    while (s->commits < 3 * FOLD_SLOTS) {
        if (s->commits > FOLD_SLOTS && s->commits % 4 == 0) {
            assert_true(fold(s, 1) >= 0);
        }
        commit_some(s, SOME);
        assert_in_range(waiting(s), 1, FOLD_SLOTS - 1);
        emptied += waiting(s) < before;
        before = waiting(s);
        expect_right(&s->w.store, &s->model);
    }
    assert_true(emptied > 1);
}

static void test_copy_between_parts(void **state)
{
    struct scene *s = *state;
    struct store copy, view;
    char path[300];
    FILE *f;

    fold_begun(s, 2);
    commit_some(s, SOME);
    assert_int_equal(fold(s, 1), 1);
    snprintf(path, sizeof path, "%s/copy.mdb", s->w.folder);
    f = fopen(path, "w");
    assert_non_null(f);
    assert_int_equal(s->w.store.copy(s->w.store.impl, fileno(f), &s->w.fault), 0);
    fclose(f);
    assert_int_equal(store_lmdb_open_file(&copy, path, &s->w.fault), 0);
    expect_right(&copy, &s->model);
    copy.close(copy.impl);

    assert_int_equal(s->w.store.view(s->w.store.impl, &view, &s->w.fault), 0);
    while (fold(s, 1) == 1) {
    }
    expect_right(&view, &s->model);
    view.close(view.impl);
}

/* ---- the end of the process ---- */

/* What commit k writes follows from k. */
static int commit_number(struct store *store, unsigned commit, struct fault *fault)
{
    static char keys[KEYS][16], values[KEYS][64];
    static struct store_write writes[KEYS + 1];
    char number[20];
    unsigned n = 0, i;

    snprintf(number, sizeof number, "%u", commit);
    writes[n++] = (struct store_write){TABLE_META, slice_of("applied"), slice_of(number)};
    for (i = commit % 3; i < KEYS; i += 1 + commit % 7) {
        writes[n].table = TABLE_BALANCE;
        writes[n].key = key_of(i, keys[i]);
        writes[n].value = value_of(i, commit, values[i]);
        n++;
    }
    return store->commit(store->impl, writes, n, fault);
}

static void model_number(struct balances *model, unsigned commit)
{
    unsigned i;

    for (i = commit % 3; i < KEYS; i += 1 + commit % 7) {
        model->last[i] = commit;
    }
}

/* Says a byte to `fd` after each commit; `once`: stays as it is after the first. */
static void run_until_killed(const char *folder, int fd, bool once)
{
    struct store store;
    struct fault fault;
    unsigned commit, parts;

    if (runs_open(&store, folder, &fault) != 0) {
        _exit(1);
    }
    for (commit = runs_applied(&store, &fault) + 1;; commit++) {
        if (commit_number(&store, commit, &fault) != 0) {
            _exit(2);
        }
        if (write(fd, "", 1) != 1) {
            _exit(5);
        }
        while (once) {
            pause();
        }
        for (parts = commit % 4 * 10; parts > 0; parts--) { /* not always all */
            if (store.fold(store.impl, 1, &fault) < 0) {
                _exit(3);
            }
        }
        if (store.renew(store.impl, &fault) != 0) {
            _exit(4);
        }
    }
}

/* kill -9 at any moment: what is found is one commit, whole. */
static void test_killed(void **state)
{
    struct scene *s = *state;
    unsigned i, found_waiting = 0;

    for (i = 0; i < KILLS; i++) {
        bool last = i == KILLS - 1;
        unsigned applied;
        char commits[2];
        int status, fds[2];
        pid_t pid;

        s->w.store.close(s->w.store.impl);
        assert_int_equal(pipe(fds), 0);
        pid = fork();
        assert_true(pid >= 0);
        if (pid == 0) {
            run_until_killed(s->w.folder, fds[1], last);
        }
        assert_int_equal(read(fds[0], commits, 1), 1);
        if (!last) { /* at another moment each time, but not before there is something to find */
            assert_int_equal(read(fds[0], commits, 1), 1);
            usleep(i * 7919 % 40000);
        }
        kill(pid, SIGKILL);
        assert_int_equal(waitpid(pid, &status, 0), pid);
        assert_true(WIFSIGNALED(status));
        close(fds[0]);
        close(fds[1]);
        open_store(&s->w);
        applied = runs_applied(&s->w.store, &s->w.fault);
        while (s->commits < applied) {
            model_number(&s->model, ++s->commits);
        }
        expect_right(&s->w.store, &s->model);
        found_waiting += waiting(s) > 0;
    }
    assert_true(s->commits > KILLS && found_waiting > 0);
}

/* One key, asked for again and again: the reader's cursor stands where it was. */
static void test_same_key_again(void **state)
{
    struct scene *s = *state;
    char key[16], value[64];
    struct slice got;
    unsigned i, c;

    for (c = 0; c < 4; c++) {
        commit_some(s, KEYS);
        for (i = KEYS / 2; i < KEYS / 2 + 3; i++) {
            assert_int_equal(
                s->w.store.get(s->w.store.impl, TABLE_BALANCE, key_of(i, key), &got, &s->w.fault),
                1);
            assert_true(slice_equal(got, value_of(i, s->model.last[i], value)));
        }
    }
}

/* What commit c writes to each of the tables. */
static void expect_each(struct scene *s, const enum store_table *tables, unsigned c)
{
    char key[16], value[64];
    struct slice got;
    unsigned t, i;

    for (t = 0; t < RUNS_FOLDED_TABLES; t++) {
        for (i = 0; i < SOME; i++) {
            assert_int_equal(
                s->w.store.get(s->w.store.impl, tables[t], key_of(i, key), &got, &s->w.fault), 1);
            assert_true(slice_equal(got, value_of(i, c + t, value)));
        }
    }
}

static void test_each_table(void **state)
{
    static const enum store_table tables[RUNS_FOLDED_TABLES] = {TABLE_PLAYER, TABLE_BALANCE,
                                                                TABLE_SESSION, TABLE_TOKEN};
    static char keys[RUNS_FOLDED_TABLES][SOME][16], values[RUNS_FOLDED_TABLES][SOME][64];
    static struct store_write writes[RUNS_FOLDED_TABLES * SOME];
    struct scene *s = *state;
    unsigned c, t, i, n;

    for (c = 1; c < MANY_COMMITS; c++) {
        for (n = 0, t = 0; t < RUNS_FOLDED_TABLES; t++) {
            for (i = 0; i < SOME; i++, n++) {
                writes[n].table = tables[t];
                writes[n].key = key_of(i, keys[t][i]);
                writes[n].value = value_of(i, c + t, values[t][i]);
            }
        }
        assert_int_equal(s->w.store.commit(s->w.store.impl, writes, n, &s->w.fault), 0);
        while (c % 3 > 0 && fold(s, 1) == 1) {
        }
        assert_int_equal(s->w.store.renew(s->w.store.impl, &s->w.fault), 0);
        expect_each(s, tables, c);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCENE(test_each_part_changes_nothing),
        SCENE(test_all_comes_to_its_place),
        SCENE(test_begins_anew),
        SCENE(test_commit_makes_room),
        SCENE(test_copy_between_parts),
        SCENE(test_killed),
        SCENE(test_same_key_again),
        SCENE(test_each_table),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
