#include "statemachine/base/stderr.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

enum { LAST_LINE_MS = 1000 };

static bool has_room(int wait_ms)
{
    return poll(&(struct pollfd){STDERR_FILENO, .events = POLLOUT}, 1, wait_ms) != 0;
}

/* O_NONBLOCK would also affect the other processes that share the pipe or terminal. */
bool stderr_try(const char *line, size_t len)
{
    ssize_t written = send(STDERR_FILENO, line, len, MSG_DONTWAIT | MSG_NOSIGNAL);

    if (written < 0 && errno == ENOTSOCK) {
        flockfile(stderr); /* so that no other thread takes the room */
        written = has_room(0) ? write(STDERR_FILENO, line, len) : -1;
        funlockfile(stderr);
    }
    return written == (ssize_t)len;
}

bool stderr_await(void)
{
    return has_room(LAST_LINE_MS);
}
