/* Watches and signals a child process together with its descendants; process.h has the contract.
 *
 * A caller that gives up on a helper program kills the program's descendants too, because killing
 * only the child would leave the commands of a shell running. No fixed time limit suits a program
 * whose work grows with its data, so the I/O counters let a caller give up only when all these
 * processes have stalled.
 *
 * The search for descendants is not atomic, and follows only the children of each process's main
 * thread. It can miss a process that starts during the search, or whose parent has ended. The
 * counters of a process that the caller may not inspect count as zero. */
#include "cluster-config/os/process.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { POLL_MS = 2, TEXT_BYTES = 4096 };

bool process_ends_within(pid_t child, unsigned ms, int *status)
{
    pid_t ended;

    for (unsigned i = 0; (ended = waitpid(child, status, WNOHANG)) == 0 && i < ms; i += POLL_MS) {
        usleep(POLL_MS * 1000);
    }
    return ended != 0;
}

/* `text` holds a path. Replaces the path with the start of that file's content, or with "" if the
 * file cannot be read. */
static void load(char text[static TEXT_BYTES])
{
    int fd = open(text, O_RDONLY | O_CLOEXEC);
    ssize_t len = fd < 0 ? 0 : read(fd, text, TEXT_BYTES - 1);

    text[len < 0 ? 0 : len] = '\0';
    if (fd >= 0) {
        close(fd);
    }
}

uint64_t process_visit(pid_t pid, int signal)
{
    char text[TEXT_BYTES], *at;
    uint64_t sum = 0;

    snprintf(text, sizeof text, "/proc/%d/io", pid);
    load(text);
    for (at = text; (at = strchr(at, ':')) != NULL;) {
        sum += strtoull(at + 1, &at, 10);
    }
    snprintf(text, sizeof text, "/proc/%d/task/%d/children", pid, pid);
    load(text);
    kill(pid, signal); /* before its children, or a shell would go on to its next command */
    for (at = text; (pid = (pid_t)strtol(at, &at, 10)) > 0;) {
        sum += process_visit(pid, signal);
    }
    return sum;
}
