/* Waits by the monotonic clock; monotonic.h has the contract.
 *
 * A wait on the wall clock would end early, or last hours too long, when someone sets the host's
 * time. So timed waits go by CLOCK_MONOTONIC. This function has a file of its own because
 * pthread_cond_clockwait needs _GNU_SOURCE, which the header cannot define for its users.
 *
 * Like any wait on a condition variable, it can return true without a signal, so the caller must
 * check its condition again. The deadline is absolute, so repeating the wait does not extend it. */
#define _GNU_SOURCE /* pthread_cond_clockwait */
#include "consensus/os/monotonic.h"

bool monotonic_wait(pthread_cond_t *cond, pthread_mutex_t *lock, struct timespec deadline)
{
    return pthread_cond_clockwait(cond, lock, CLOCK_MONOTONIC, &deadline) == 0;
}
