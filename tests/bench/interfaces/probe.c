/* Preloaded into a node, to report its CPU time to meter.js.
 *
 * Each connection to the socket $PROBE_DIR/PID gets one line of three numbers, in nanoseconds of
 * CPU time: the process so far, its main thread so far, and the longest turn of the main loop since
 * the last line. A turn is what the main thread does between two polls. Unlike the files in /proc,
 * the first number is both exact and includes the threads that have ended. */
#define _GNU_SOURCE 1

#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

/* A preloaded function has no argument that could carry this. */
static struct {
    int (*poll)(int, struct epoll_event *, int, int, const sigset_t *);
    pthread_t main_thread;
    clockid_t main_clock;
    int listener;
    long long turn_began_ns; /* only the main thread; 0 before the first poll */
    atomic_llong longest_turn_ns;
} probe;

static void must(int has_worked, const char *what)
{
    if (!has_worked) {
        perror(what);
        abort();
    }
}

static long long read_ns(clockid_t clock)
{
    struct timespec t;

    must(clock_gettime(clock, &t) == 0, "probe: clock_gettime");
    return (long long)t.tv_sec * 1000000000 + t.tv_nsec;
}

int epoll_pwait(int epfd, struct epoll_event *events, int maxevents, int timeout,
                const sigset_t *ss)
{
    if (!pthread_equal(pthread_self(), probe.main_thread)) {
        return probe.poll(epfd, events, maxevents, timeout, ss);
    }
    long long turn_ns = read_ns(probe.main_clock) - probe.turn_began_ns;

    if (probe.turn_began_ns != 0 && turn_ns > atomic_load(&probe.longest_turn_ns)) {
        atomic_store(&probe.longest_turn_ns, turn_ns);
    }
    int n = probe.poll(epfd, events, maxevents, timeout, ss);
    int error = errno;

    probe.turn_began_ns = read_ns(probe.main_clock);
    errno = error;
    return n;
}

int epoll_wait(int epfd, struct epoll_event *events, int maxevents, int timeout)
{
    return epoll_pwait(epfd, events, maxevents, timeout, NULL);
}

static void *serve(void *unused)
{
    for (;;) {
        int fd = accept4(probe.listener, NULL, NULL, SOCK_CLOEXEC);

        must(fd >= 0, "probe: accept");
        long long main_ns = read_ns(probe.main_clock);
        long long own_ns = read_ns(CLOCK_THREAD_CPUTIME_ID);

        dprintf(fd, "%lld %lld %lld\n", read_ns(CLOCK_PROCESS_CPUTIME_ID) - own_ns, main_ns,
                atomic_exchange(&probe.longest_turn_ns, 0));
        close(fd);
    }
    return unused;
}

__attribute__((constructor)) static void start(void)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const char *dir = getenv("PROBE_DIR");
    sigset_t all, before;
    pthread_t server;

    must(dir != NULL, "probe: PROBE_DIR");
    *(void **)&probe.poll = dlsym(RTLD_NEXT, "epoll_pwait");
    probe.main_thread = pthread_self();
    must(pthread_getcpuclockid(probe.main_thread, &probe.main_clock) == 0, "probe: clock");

    snprintf(address.sun_path, sizeof address.sun_path, "%s/%d", dir, getpid());
    probe.listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    must(probe.listener >= 0, "probe: socket");
    must(bind(probe.listener, (struct sockaddr *)&address, sizeof address) == 0, "probe: bind");
    must(listen(probe.listener, 1) == 0, "probe: listen");

    /* The node's signals must reach its own threads. */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    must(pthread_create(&server, NULL, serve, NULL) == 0, "probe: pthread_create");
    pthread_sigmask(SIG_SETMASK, &before, NULL);
}
