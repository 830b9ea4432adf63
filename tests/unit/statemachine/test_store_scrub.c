/* Reading all of a store: whatever is damaged is found, and what is whole never refused. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "tests/unit/support/checked_pread.h"
#include "tests/unit/support/runs_scene.h"
#include "tests/unit/support/sample.h"

enum { FLIPS = 6, MORE = 3, HEAD = 40, META = 152, PAGE = 4096 };

static const atomic_bool never = false;

/* A byte that the disk can't read, in every file; 0: none. */
static off_t bad_sector;

/* In the place of the system's. */
ssize_t pread(int fd, void *data, size_t len, off_t at)
{
    if (bad_sector != 0 && at <= bad_sector && bad_sector < at + (off_t)len) {
        errno = EIO;
        return -1;
    }
    return syscall(SYS_pread64, fd, data, len, at);
}

static int scrub(struct world *w)
{
    return store_lmdb_scrub_file(w->path, &never, &w->fault);
}

/* While runs are written, merged and folded: of the file, and of a view beside it. */
static void test_whole(void **state)
{
    struct world *w = *state;
    struct store view;

    open_store(w);
    while (w->commits < 400) {
        commit_on(w, w->commits + 1);
        if (runs_fold(&w->store, w->commits, &w->fault) != 0 ||
            w->store.view(w->store.impl, &view, &w->fault) != 0) {
            fail_msg("%s", w->fault.text);
        }
        if (w->commits % 3 == 0) {
            commit_on(w, w->commits + 2); /* it goes on showing what was */
        }
        if (view.scrub(view.impl, (struct store_watch){0}, &w->fault) != 1) {
            fail_msg("after commit %u: %s", w->commits, w->fault.text);
        }
        view.close(view.impl);
    }
    w->store.close(w->store.impl);
    assert_int_equal(scrub(w), 1);
}

/* What a process of its own finds in the file, also while it goes on writing: whether all is there,
 * and as it should be. */
static bool is_right(struct world *w)
{
    pid_t pid = fork();
    int status;

    if (pid == 0) {
        int rc = runs_open(&w->store, w->folder, &w->fault);

        if (rc == 0) {
            commit_on(w, w->commits + MORE);
            rc = runs_all_right(&w->store, &w->model, &w->fault);
        }
        _exit(rc == 1 ? 0 : 1);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

static uint8_t *read_file(struct world *w, size_t *len)
{
    FILE *f = fopen(w->path, "r");
    struct stat at;
    uint8_t *file;

    assert_non_null(f);
    assert_int_equal(fstat(fileno(f), &at), 0);
    *len = (size_t)at.st_size;
    file = malloc(*len);
    assert_int_equal(fread(file, 1, *len, f), *len);
    fclose(f);
    return file;
}

/* Only the pages that differ: the store's next commit syncs every page that was written. */
static void write_file(struct world *w, const uint8_t *file, size_t len)
{
    int fd = open(w->path, O_RDWR);
    uint8_t page[PAGE];

    assert_true(fd >= 0 && len % PAGE == 0);
    for (size_t at = 0; at < len; at += PAGE) {
        if (pread(fd, page, PAGE, (off_t)at) != PAGE || memcmp(page, file + at, PAGE) != 0) {
            assert_int_equal(pwrite(fd, file + at, PAGE, (off_t)at), PAGE);
        }
    }
    assert_int_equal(ftruncate(fd, (off_t)len), 0);
    assert_int_equal(close(fd), 0);
}

/* The file with one bit flipped; with `goes_on`, what is not found must not matter. */
static int scrub_flipped(struct world *w, size_t at, uint8_t bit, bool goes_on)
{
    int fd = open(w->path, O_RDWR);
    uint8_t byte;
    int rc;

    assert_true(fd >= 0);
    assert_int_equal(pread(fd, &byte, 1, (off_t)at), 1);
    byte ^= bit;
    assert_int_equal(pwrite(fd, &byte, 1, (off_t)at), 1);
    rc = scrub(w);
    assert_true(rc == 1 || strstr(w->fault.text, w->path) != NULL);
    if (rc == 1 && goes_on && !is_right(w)) {
        fail_msg("a flipped bit at %zu (mask %u) was not found", at, bit);
    }
    byte ^= bit;
    assert_int_equal(pwrite(fd, &byte, 1, (off_t)at), 1);
    close(fd);
    return rc;
}

static bool is_free(struct world *w, size_t page)
{
    return scrub_flipped(w, page * PAGE, 1, false) == 1; /* its number */
}

/* Bits anywhere in pages that are in use: each is found, or hit what nobody reads. And nothing ends
 * this process. */
static void test_flipped_bits(void **state)
{
    struct world *w = *state;
    unsigned found = 0, used = 0, i;
    uint64_t random = 5;
    uint8_t *file;
    size_t len, page, at;

    open_store(w);
    commit_on(w, COMMITS);
    w->store.close(w->store.impl);
    file = read_file(w, &len);
    for (at = 0; at < META_PAGES * PAGE; at += at % PAGE < META ? 1 : PAGE - META) {
        scrub_flipped(w, at, (uint8_t)(1 << at % 8),
                      false); /* it may bring back the commit before */
    }
    for (page = META_PAGES; page < len / PAGE; page++) {
        if (!is_sampled(page) || is_free(w, page)) {
            continue;
        }
        used++;
        for (i = 0; i < FLIPS; i++) {
            at = page * PAGE + runs_random(&random) % (i % 2 == 0 ? PAGE : HEAD);
            if (scrub_flipped(w, at, (uint8_t)(1 << runs_random(&random) % 8), true) == 1) {
                write_file(w, file, len); /* it was written to */
            } else {
                found++;
            }
        }
    }
    free(file);
    print_message("%u of %u flipped bits were found\n", found, used * FLIPS);
    assert_true(used > 0 && found > used * FLIPS / 2);
}

/* A record beside the trees' names that says that it is a tree, too: LMDB then refuses to write it.
 */
static void test_record_becomes_tree(void **state)
{
    enum { TREE = 2, FLAGS_BEFORE_KEY = 4 };
    static const char name[] = "runs of transaction";
    struct world *w = *state;
    unsigned found = 0, free_copies = 0;
    uint8_t *file;
    size_t len, at;

    open_store(w);
    commit_on(w, COMMITS);
    w->store.close(w->store.impl);
    file = read_file(w, &len);
    for (at = META_PAGES * PAGE; at + sizeof name < len; at++) {
        if (memcmp(file + at, name, sizeof name - 1) != 0) {
            continue;
        }
        /* Each commit leaves copies in free pages. One of them stands for all. */
        if (is_free(w, at / PAGE) && free_copies++ > 0) {
            continue;
        }
        if (scrub_flipped(w, at - FLAGS_BEFORE_KEY, TREE, true) == 1) {
            write_file(w, file, len); /* it was written to */
        } else {
            found++;
        }
    }
    free(file);
    assert_int_equal(found, 1);
}

/* A copy may be made between a commit and the filling up of the file: then the last pages are not
 * in it, and all of them are free. */
static void test_free_pages_may_be_missing(void **state)
{
    struct world *w = *state;
    struct store store;
    struct stat at;
    size_t pages;

    do {
        open_store(w);
        commit_on(w, w->commits + 1);
        w->store.close(w->store.impl);
        assert_int_equal(stat(w->path, &at), 0);
        pages = (size_t)at.st_size / PAGE;
    } while (!is_free(w, pages - 1) || is_free(w, pages - 2));
    assert_int_equal(truncate(w->path, at.st_size - PAGE), 0);
    assert_int_equal(scrub(w), 1);
    assert_int_equal(store_lmdb_open_file(&store, w->path, &w->fault), 0);
    assert_int_equal(runs_all_right(&store, &w->model, &w->fault), 1);
    store.close(store.impl);
    assert_int_equal(truncate(w->path, at.st_size - 2 * PAGE), 0);
    assert_int_equal(scrub(w), -1);
    assert_int_equal(store_lmdb_open_file(&store, w->path, &w->fault), -1);
    assert_non_null(strstr(w->fault.text, "was cut off"));
}

/* A sector that can't be read is damage, and ends nothing; one in a free page does not matter. */
static void test_bad_sectors(void **state)
{
    struct world *w = *state;
    size_t page, pages, found = 0, used = 0;
    struct stat at;
    int rc;

    open_store(w);
    commit_on(w, COMMITS);
    w->store.close(w->store.impl);
    assert_int_equal(stat(w->path, &at), 0);
    pages = (size_t)at.st_size / PAGE;
    for (page = META_PAGES; page < pages; page++) {
        bool in_use;

        if (!is_sampled(page)) {
            continue;
        }
        in_use = !is_free(w, page);
        bad_sector = (off_t)(page * PAGE + PAGE / 2);
        rc = scrub(w);
        bad_sector = 0;
        assert_true(rc == (in_use ? -1 : 1));
        used += in_use;
        found += rc < 0 && strstr(w->fault.text, "can't be read") != NULL;
    }
    assert_true(used > 0 && found > 0);
}

static void test_stops(void **state)
{
    static const atomic_bool at_once = true;
    struct world *w = *state;

    open_store(w);
    commit_on(w, 10);
    w->store.close(w->store.impl);
    assert_int_equal(store_lmdb_scrub_file(w->path, &at_once, &w->fault), 0);
    assert_int_equal(truncate(w->path, 2 * PAGE), 0);
    assert_int_equal(scrub(w), -1);
    assert_int_equal(unlink(w->path), 0);
    assert_int_equal(scrub(w), STORE_UNUSABLE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_whole, setup, teardown),
        cmocka_unit_test_setup_teardown(test_flipped_bits, setup, teardown),
        cmocka_unit_test_setup_teardown(test_record_becomes_tree, setup, teardown),
        cmocka_unit_test_setup_teardown(test_free_pages_may_be_missing, setup, teardown),
        cmocka_unit_test_setup_teardown(test_bad_sectors, setup, teardown),
        cmocka_unit_test_setup_teardown(test_stops, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
