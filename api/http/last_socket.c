/* Finds the socket of a CivetWeb connection by replacing libc's recv.
 *
 * The replacement applies to the whole process, so a library's recv is recorded too, such as
 * libcurl's in a call to another shard. The descriptor is therefore the connection's only if the
 * thread has read no other socket since. api/connection.c discards the old value when a connection
 * begins, and takes the new one as soon as the first request's head has been read.
 *
 * The replacement otherwise behaves as libc's recv does. The descriptor stays CivetWeb's, and may
 * be reused once CivetWeb has closed the connection. */
#undef _FORTIFY_SOURCE /* which defines recv inline */
#include "api/http/last_socket.h"

#include <stddef.h>
#include <sys/socket.h>

static int exchange(int fd)
{
    static thread_local int last = -1;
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
