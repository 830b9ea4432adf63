/* Copies of a store while another thread commits and folds: each holds one commit, whole, however
 * slowly it is taken. COPIES=n: more of them. */
#define _GNU_SOURCE /* O_DIRECT */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "statemachine/store/lmdb/store_lmdb.h"
#include "tests/unit/support/checked_pread.h"
#include "tests/unit/support/ledger_fixture.h"

enum { TABLES = 4, KEYS = 1500, COPIES = 12, MAP_BYTES = 256 << 20, FOLD_PAGES = 20 };
enum { PIECE_BYTES = 1 << 18, COMMITS_BETWEEN = 3 };

/* In one tree, merged, and folded: each commit writes every key anew, so that the pages of the last
 * ones are used again all the time. */
static const enum store_table tables[TABLES] = {TABLE_PLAYER, TABLE_TRANSACTION, TABLE_BALANCE,
                                                TABLE_ROUND};

/* What is read from here on fails. */
static off_t bad_from = INT64_MAX;

/* From here on nothing can be read past the system's cache, as with sectors of 16 KiB. */
static off_t cached_from = INT64_MAX;

ssize_t pread(int fd, void *data, size_t len, off_t at)
{
    if (at + (off_t)len > bad_from) {
        errno = EIO;
        return -1;
    }
    if (at >= cached_from && (fcntl(fd, F_GETFL) & O_DIRECT) != 0) {
        errno = EINVAL;
        return -1;
    }
    return syscall(SYS_pread64, fd, data, len, at);
}

static bool out_of_memory;

void *aligned_alloc(size_t alignment, size_t size)
{
    void *memory;

    return out_of_memory || posix_memalign(&memory, alignment, size) != 0 ? NULL : memory;
}

struct world {
    char folder[256];
    struct store store;
    atomic_bool stop;
    atomic_uint commits;
    atomic_bool failed;
    struct fault fault;
};

static struct slice key_of(unsigned i, char text[static 16])
{
    return (struct slice){text, (size_t)snprintf(text, 16, "key %05u", i)};
}

static struct slice value_of(unsigned i, unsigned commit, char text[static 64])
{
    return (struct slice){text, (size_t)snprintf(text, 64, "%u %u %*u", i, commit, i % 30, commit)};
}

static bool commit(struct world *w, unsigned number)
{
    static struct store_write writes[TABLES * KEYS];
    static char keys[KEYS][16], values[KEYS][64];
    size_t n = 0;
    unsigned t, i;

    for (t = 0; t < TABLES; t++) {
        for (i = 0; i < KEYS; i++) {
            writes[n++] =
                (struct store_write){tables[t], key_of(i, keys[i]), value_of(i, number, values[i])};
        }
    }
    /* Nobody else keeps old pages. */
    return w->store.commit(w->store.impl, writes, n, &w->fault) == 0 &&
           w->store.renew(w->store.impl, &w->fault) == 0;
}

/* As the checkpointer does. */
static void *write_on(void *argument)
{
    struct world *w = argument;

    while (!w->stop && !w->failed) {
        int more = 1;

        w->failed = !commit(w, ++w->commits);
        while (more == 1 && !w->failed && !w->stop) {
            more = w->store.fold(w->store.impl, FOLD_PAGES, &w->fault);
            w->failed = more < 0;
        }
    }
    return NULL;
}

/* Takes the copy as a slow peer does: `commits` more are made after its first piece. */
struct taker {
    struct world *w;
    int from;
    unsigned commits;
    const char *path;
};

static void *take(void *argument)
{
    struct taker *t = argument;
    FILE *f = fopen(t->path, "w");
    char *piece = malloc(PIECE_BYTES);
    unsigned until = 0;
    ssize_t n;

    while (f != NULL && (n = read(t->from, piece, PIECE_BYTES)) > 0) {
        fwrite(piece, 1, (size_t)n, f);
        until = until == 0 ? t->w->commits + t->commits : until;
        while (t->w->commits < until && !t->w->failed) {
            usleep(100);
        }
    }
    fclose(f);
    free(piece);
    return NULL;
}

static void copy_to(struct world *w, const char *path, unsigned commits)
{
    struct taker t = {.w = w, .commits = commits, .path = path};
    struct fault fault;
    pthread_t taker;
    int fds[2];

    assert_int_equal(pipe(fds), 0);
    t.from = fds[0];
    assert_int_equal(pthread_create(&taker, NULL, take, &t), 0);
    assert_int_equal(w->store.copy(w->store.impl, fds[1], &fault), 0);
    close(fds[1]);
    pthread_join(taker, NULL);
    close(fds[0]);
}

/* Which commit it holds. */
static unsigned expect_whole(const char *path)
{
    struct store copy;
    struct fault fault;
    struct slice got;
    char key[16], value[64];
    unsigned number = 0, t, i;

    if (store_lmdb_open_file(&copy, path, &fault) != 0) {
        fail_msg("%s", fault.text);
    }
    assert_int_equal(copy.get(copy.impl, tables[0], key_of(0, key), &got, &fault), 1);
    assert_int_equal(sscanf(got.base, "0 %u", &number), 1);
    for (t = 0; t < TABLES; t++) {
        for (i = 0; i < KEYS; i++) {
            if (copy.get(copy.impl, tables[t], key_of(i, key), &got, &fault) != 1 ||
                !slice_equal(got, value_of(i, number, value))) {
                fail_msg("table %u key %u is not of commit %u", t, i, number);
            }
        }
    }
    copy.close(copy.impl);
    return number;
}

static void copies_are_whole_while_others_commit(void **state)
{
    const char *copies = getenv("COPIES");
    unsigned left = copies == NULL ? COPIES : (unsigned)strtoul(copies, NULL, 10);
    struct world *w = calloc(1, sizeof *w);
    pthread_t writer;
    char path[300];

    (void)state;
    fixture_folder(w->folder);
    assert_int_equal(store_lmdb_open(&w->store, w->folder, MAP_BYTES, &w->fault), 0);
    store_lmdb_set_run_least(&w->store, 16);
    assert_true(commit(w, ++w->commits));
    assert_int_equal(pthread_create(&writer, NULL, write_on, w), 0);
    snprintf(path, sizeof path, "%s/copy.mdb", w->folder);
    for (; left > 0; left--) {
        unsigned least = w->commits - 1; /* the last may be on its way */

        copy_to(w, path, left % 2 * COMMITS_BETWEEN);
        assert_in_range(expect_whole(path), least, w->commits);
    }
    w->stop = true;
    pthread_join(writer, NULL);
    if (w->failed) {
        fail_msg("%s", w->fault.text);
    }
    w->store.close(w->store.impl);
    fixture_remove(w->folder);
    free(w);
}

static void a_disk_with_large_sectors_is_read_as_well(void **state)
{
    struct world *w = calloc(1, sizeof *w);
    char path[300];

    (void)state;
    fixture_folder(w->folder);
    assert_int_equal(store_lmdb_open(&w->store, w->folder, MAP_BYTES, &w->fault), 0);
    assert_true(commit(w, 7));
    snprintf(path, sizeof path, "%s/copy.mdb", w->folder);
    for (cached_from = 0; cached_from <= 1; cached_from++) { /* its head; what is behind it */
        copy_to(w, path, 0);
        assert_int_equal(expect_whole(path), 7);
    }
    cached_from = INT64_MAX;
    w->store.close(w->store.impl);
    fixture_remove(w->folder);
    free(w);
}

/* One that nobody writes; then with a sector that can't be read, which does not end the process. */
static void a_file_is_copied_or_named_as_unreadable(void **state)
{
    struct world *w = calloc(1, sizeof *w);
    char path[300], again[300], moved[300];
    struct store file;
    FILE *f;

    (void)state;
    fixture_folder(w->folder);
    assert_int_equal(store_lmdb_open(&w->store, w->folder, MAP_BYTES, &w->fault), 0);
    assert_true(commit(w, 7));
    w->store.close(w->store.impl);
    snprintf(path, sizeof path, "%s/data.mdb", w->folder);
    snprintf(again, sizeof again, "%s/copy.mdb", w->folder);
    assert_int_equal(store_lmdb_open_file(&file, path, &w->fault), 0);
    /* Its name is another's by now, as when a state was installed. */
    snprintf(moved, sizeof moved, "%s/moved.mdb", w->folder);
    assert_int_equal(rename(path, moved), 0);
    f = fopen(path, "w");
    assert_non_null(f);
    fclose(f);
    f = fopen(again, "w");
    assert_non_null(f);
    assert_int_equal(file.copy(file.impl, fileno(f), &w->fault), 0);
    assert_int_equal(expect_whole(again), 7);

    bad_from = 3 * 4096;
    assert_int_equal(file.copy(file.impl, fileno(f), &w->fault), -1);
    bad_from = INT64_MAX;
    assert_non_null(strstr(w->fault.text, "the disk or its file system is failing"));
    fclose(f);
    file.close(file.impl);
    unlink(again);
    unlink(moved);
    fixture_remove(w->folder);
    free(w);
}

static void without_memory_for_the_trial_read_the_cache_is_used(void **state)
{
    FILE *file = tmpfile();

    (void)state;
    out_of_memory = true;
    int direct = store_lmdb_open_direct(fileno(file), 4096);

    out_of_memory = false;
    assert_int_equal(direct, -1);
    fclose(file);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(copies_are_whole_while_others_commit),
        cmocka_unit_test(a_disk_with_large_sectors_is_read_as_well),
        cmocka_unit_test(a_file_is_copied_or_named_as_unreadable),
        cmocka_unit_test(without_memory_for_the_trial_read_the_cache_is_used),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
