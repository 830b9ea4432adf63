/* Preloaded into tests: a node that a test kills saves its counters first. */
#define _GNU_SOURCE /* TEMP_FAILURE_RETRY */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <stdlib.h>

#include "tests/coverage/counters.h"

constexpr int SAVE_TIMEOUT_MS = 10000;

static bool is_covered_node(pid_t pid)
{
    const char *covered = getenv("COVERED_FLORIND");
    struct stat running, built;
    char path[32];

    snprintf(path, sizeof path, "/proc/%d/exe", pid);
    return covered != NULL && stat(path, &running) == 0 && stat(covered, &built) == 0 &&
           running.st_dev == built.st_dev && running.st_ino == built.st_ino;
}

/* Returns true once the node has ended. */
static bool end_gently(pid_t pid)
{
    struct pollfd end = {.fd = (int)syscall(SYS_pidfd_open, pid, 0), .events = POLLIN};

    if (end.fd < 0) {
        return false;
    }
    syscall(SYS_kill, pid, SIGNAL_SAVE_AND_DIE);
    syscall(SYS_kill, pid, SIGCONT); /* the test may have paused the node */
    /* SIGCHLD interrupts the wait. */
    long ready = TEMP_FAILURE_RETRY(poll(&end, 1, SAVE_TIMEOUT_MS));

    close(end.fd);
    return ready > 0;
}

int kill(pid_t pid, int sig)
{
    if (sig == SIGKILL && is_covered_node(pid) && end_gently(pid)) {
        return 0;
    }
    return (int)syscall(SYS_kill, pid, sig);
}
