/* Standard error, for a process that must not hang when nobody reads its log. */
#ifndef FLORIN_STDERR_H
#define FLORIN_STDERR_H

#include <poll.h>
#include <unistd.h>

constexpr int STDERR_LAST_LINE_MS = 1000;

/* Waits up to `wait_ms` until a line of up to PIPE_BUF bytes can be written without blocking, and
 * returns false on a timeout. Safe on any thread and in a signal handler. */
static inline bool stderr_has_room(int wait_ms)
{
    return poll(&(struct pollfd){STDERR_FILENO, .events = POLLOUT}, 1, wait_ms) != 0;
}

#endif
