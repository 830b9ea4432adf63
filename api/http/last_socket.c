#undef _FORTIFY_SOURCE /* which defines recv inline */
#include "api/http/last_socket.h"

#include <stddef.h>
#include <sys/socket.h>

static int exchange(int fd)
{
    static _Thread_local int last = -1;
    int previous = last;

    last = fd;
    return previous;
}

ssize_t recv(int fd, void *buffer, size_t size, int flags)
{
    exchange(fd);
    return recvfrom(fd, buffer, size, flags, NULL, NULL);
}

int last_socket_take(void)
{
    return exchange(-1);
}
