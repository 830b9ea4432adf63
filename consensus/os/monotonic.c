#define _GNU_SOURCE /* pthread_cond_clockwait */
#include "consensus/os/monotonic.h"

bool monotonic_wait(pthread_cond_t *cond, pthread_mutex_t *lock, struct timespec deadline)
{
    return pthread_cond_clockwait(cond, lock, CLOCK_MONOTONIC, &deadline) == 0;
}
