/* Runs a program, and writes its CPU time in microseconds and its peak memory in KiB to descriptor
 * 3. Exits as the program did. time(1) would round the CPU time to 10 ms.
 *
 * usage: rusage PROGRAM [ARGUMENT...] 3>FILE */
#define _GNU_SOURCE 1 /* environ */

#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum { RESULT_FD = 3, EXIT_NOT_RUN = 127, EXIT_SIGNAL_BASE = 128 };

static long long microseconds(struct timeval t)
{
    return (long long)t.tv_sec * 1000000 + t.tv_usec;
}

int main(int argc, char **argv)
{
    struct rusage used;
    pid_t child;
    int status;

    if (argc < 2 || fcntl(RESULT_FD, F_SETFD, FD_CLOEXEC) != 0 ||
        posix_spawn(&child, argv[1], NULL, NULL, argv + 1, environ) != 0 ||
        wait4(child, &status, 0, &used) != child) {
        fputs("rusage: cannot run the program; usage: rusage PROGRAM [ARGUMENT...] 3>FILE\n",
              stderr);
        return EXIT_NOT_RUN;
    }
    dprintf(RESULT_FD, "%lld %ld\n", microseconds(used.ru_utime) + microseconds(used.ru_stime),
            used.ru_maxrss);
    return WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_SIGNAL_BASE + WTERMSIG(status);
}
