/* A large file is gone from its folder at once, and its room comes back beside everything else. */
#define _GNU_SOURCE /* pthread_setattr_default_np */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/os/removal.h"

enum { LARGE = 100 << 20, LOOK_US = 1000 };

struct scene {
    char path[32];
    int fd; /* of the file, whatever its name */
    struct removal removal;
    atomic_int ended;
};

static void on_ended(void *context)
{
    atomic_fetch_add((atomic_int *)context, 1);
}

/* Has no blocks: nothing is written. */
static void make_file(struct scene *s)
{
    strcpy(s->path, "/tmp/florin-test-XXXXXX");
    s->fd = mkstemp(s->path);
    assert_true(s->fd >= 0);
    assert_int_equal(ftruncate(s->fd, LARGE), 0);
}

static off_t size_of(int fd)
{
    struct stat file;

    assert_int_equal(fstat(fd, &file), 0);
    return file.st_size;
}

static int setup(void **state)
{
    static struct scene s;

    memset(&s, 0, sizeof s);
    removal_init(&s.removal, on_ended, &s.ended);
    make_file(&s);
    *state = &s;
    return 0;
}

static int teardown(void **state)
{
    const struct scene *s = *state;

    close(s->fd);
    return 0;
}

static void test_a_part_at_a_time(void **state)
{
    struct scene *s = *state;

    removal_begin(&s->removal, s->path);
    assert_int_not_equal(access(s->path, F_OK), 0);
    while (removal_busy(&s->removal)) {
        usleep(LOOK_US);
    }
    assert_int_equal(s->ended, 1);
    assert_true(size_of(s->fd) < LARGE / 4); /* the last part goes with the last descriptor */
}

/* The next one, and the end, wait for no pause. */
static void test_at_once(void **state)
{
    struct scene *s = *state;
    int first = s->fd;

    removal_begin(&s->removal, s->path);
    make_file(s);
    removal_begin(&s->removal, s->path);
    assert_true(s->ended >= 1);
    removal_end(&s->removal);
    assert_int_equal(s->ended, 2);
    assert_false(removal_busy(&s->removal));
    close(first);
}

/* Somebody else's file, too. */
static void test_another_name(void **state)
{
    struct scene *s = *state;
    char other[sizeof s->path + 8];

    snprintf(other, sizeof other, "%s.kept", s->path);
    assert_int_equal(link(s->path, other), 0);
    removal_begin(&s->removal, s->path);
    while (removal_busy(&s->removal)) {
        usleep(LOOK_US);
    }
    assert_int_equal(size_of(s->fd), LARGE);
    assert_int_equal(unlink(other), 0);
}

static void test_no_file(void **state)
{
    struct scene *s = *state;

    assert_int_equal(unlink(s->path), 0);
    removal_begin(&s->removal, s->path);
    assert_false(removal_busy(&s->removal));
    removal_end(&s->removal);
    assert_int_equal(s->ended, 0);
}

/* The same failure would end a backup's or a snapshot's check, and not the process. */
static void test_no_thread(void **state)
{
    struct scene *s = *state;
    pthread_attr_t usual, greedy;

    assert_int_equal(pthread_getattr_default_np(&usual), 0);
    assert_int_equal(pthread_attr_init(&greedy), 0);
    assert_int_equal(pthread_attr_setstacksize(&greedy, (size_t)1 << 50), 0);
    assert_int_equal(pthread_setattr_default_np(&greedy), 0);
    removal_begin(&s->removal, s->path);
    assert_int_equal(pthread_setattr_default_np(&usual), 0);
    assert_int_equal(s->removal.errand.rv, ERRAND_NO_THREAD);
    assert_int_equal(s->ended, 1);
    assert_false(removal_busy(&s->removal));
    assert_int_equal(access(s->path, F_OK), -1);
    assert_int_equal(fcntl(s->removal.fd, F_GETFD), -1);
    pthread_attr_destroy(&greedy);
    pthread_attr_destroy(&usual);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_part_at_a_time, setup, teardown),
        cmocka_unit_test_setup_teardown(test_at_once, setup, teardown),
        cmocka_unit_test_setup_teardown(test_another_name, setup, teardown),
        cmocka_unit_test_setup_teardown(test_no_file, setup, teardown),
        cmocka_unit_test_setup_teardown(test_no_thread, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
