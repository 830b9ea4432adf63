/* Linked into florind and the simulator in the coverage build, with --wrap=_exit. */
#include "tests/coverage/counters.h"

#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

void save_counters(void) __asm__("__gcov_dump");
[[noreturn]] void real_exit(int code) __asm__("__real__exit");
[[noreturn]] void save_and_exit(int code) __asm__("__wrap__exit");

void save_and_exit(int code)
{
    save_counters();
    real_exit(code);
}

/* Saving allocates memory, so a thread does it and not a signal handler. */
static void *await_signal(void *unused)
{
    sigset_t awaited;
    int number;

    sigemptyset(&awaited);
    sigaddset(&awaited, SIGNAL_SAVE_AND_DIE);
    sigwait(&awaited, &number);
    save_counters();
    raise(SIGKILL);
    return unused;
}

/* The new thread gets none of the program's signals, and no other thread gets the awaited one. */
__attribute__((constructor)) static void start_thread(void)
{
    sigset_t all, before;
    pthread_t thread;

    /* libgcov's own save at exit takes no lock, and would race with the thread's. It skips
     * counters that are saved already. */
    if (atexit(save_counters) != 0) {
        abort();
    }
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    if (pthread_create(&thread, NULL, await_signal, NULL) != 0) {
        abort();
    }
    sigaddset(&before, SIGNAL_SAVE_AND_DIE);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
}
