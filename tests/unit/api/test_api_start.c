/* A server that cannot start all its threads says so, instead of listening without serving. */
#define _GNU_SOURCE /* RTLD_NEXT */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "api/server.h"

constexpr int WORKERS = 16;

static atomic_int threads_left;

int pthread_create(pthread_t *thread, const pthread_attr_t *attr, void *(*routine)(void *),
                   void *arg)
{
    typeof(pthread_create) *next = dlsym(RTLD_NEXT, "pthread_create");

    return threads_left-- > 0 ? next(thread, attr, routine, arg) : EAGAIN;
}

/* In a child process, because the threads that did start remain. */
static void expect_failure_with(int threads)
{
    pid_t child = fork();
    int status;

    if (child == 0) {
        struct api_server_options options = {.listen = "127.0.0.1:0", .num_threads = WORKERS};
        struct api_server *server;
        struct fault fault;

        threads_left = threads;
        _exit(api_server_start(&server, &options, &fault) == 0 ||
              strstr(fault.text, "too few threads") == NULL);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(status, 0);
}

static void test_missing_workers_fail_the_start(void **state)
{
    (void)state;
    expect_failure_with(2); /* the watcher of idle connections and the queue of delays take them */
    expect_failure_with(WORKERS / 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_missing_workers_fail_the_start)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
