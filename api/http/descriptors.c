#define _GNU_SOURCE /* POLLRDHUP, dup3 */

#include "api/http/descriptors.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PORT_TEXT_MAX = 8, LINGER_MS = 2000, LINGER_READS = 1024 };

static bool end_of(int fd, int (*name)(int, struct sockaddr *, socklen_t *), struct socket_end *end)
{
    struct sockaddr_storage at;
    socklen_t len = sizeof at;
    char port[PORT_TEXT_MAX];

    if (name(fd, (struct sockaddr *)&at, &len) != 0 ||
        (at.ss_family != AF_INET && at.ss_family != AF_INET6) ||
        getnameinfo((struct sockaddr *)&at, len, end->address, sizeof end->address, port,
                    sizeof port, NI_NUMERICHOST | NI_NUMERICSERV) != 0) {
        return false;
    }
    end->port = atoi(port);
    return true;
}

bool descriptor_own_end(int fd, struct socket_end *end)
{
    return end_of(fd, getsockname, end);
}

bool descriptor_peer_end(int fd, struct socket_end *end)
{
    return end_of(fd, getpeername, end);
}

int descriptors_each(void (*each)(void *context, int fd), void *context)
{
    DIR *descriptors = opendir("/proc/self/fd");
    struct dirent *entry;

    if (descriptors == NULL) {
        return errno;
    }
    while ((entry = readdir(descriptors)) != NULL) {
        if (entry->d_name[0] != '.') {
            each(context, atoi(entry->d_name));
        }
    }
    closedir(descriptors);
    return 0;
}

enum peer_state descriptor_peer_state(int fd)
{
    struct pollfd peer = {.fd = fd, .events = POLLRDHUP};

    if (poll(&peer, 1, 0) != 1) {
        return PEER_OPEN;
    }
    return peer.revents == POLLRDHUP ? PEER_HALF_CLOSED : PEER_GONE;
}

void descriptors_linger(int fd)
{
    char discarded[4096];

    if (shutdown(fd, SHUT_WR) != 0) {
        return;
    }
    for (int i = 0; i < LINGER_READS; i++) {
        struct pollfd input = {.fd = fd, .events = POLLIN};

        if (poll(&input, 1, LINGER_MS) != 1 ||
            recv(fd, discarded, sizeof discarded, MSG_DONTWAIT) <= 0) {
            break;
        }
    }
}

struct listener_search {
    struct socket_end wanted;
    int fd; /* -1 until it is found */
};

static void find_listener(void *context, int fd)
{
    struct listener_search *search = context;
    const struct socket_end *wanted = &search->wanted;
    struct socket_end own;
    socklen_t len = sizeof(int);
    int listens = 0;

    if (getsockopt(fd, SOL_SOCKET, SO_ACCEPTCONN, &listens, &len) == 0 && listens &&
        descriptor_own_end(fd, &own) && own.port == wanted->port &&
        (wanted->address[0] == '\0' || strcmp(own.address, wanted->address) == 0)) {
        search->fd = fd;
    }
}

struct shut_listener descriptors_shut_listener(const char *listen, int port)
{
    const char *colon = strrchr(listen, ':');
    size_t len = colon == NULL ? 0 : (size_t)(colon - listen);
    struct listener_search search = {.wanted.port = port, .fd = -1};
    struct shut_listener shut = {-1, -1};

    if (len > 1 && listen[0] == '[') {
        listen++;
        len -= 2;
    }
    if (len < sizeof search.wanted.address) {
        memcpy(search.wanted.address, listen, len);
        descriptors_each(find_listener, &search);
    }
    if (search.fd < 0) {
        return shut;
    }
    shut.socket = fcntl(search.fd, F_DUPFD_CLOEXEC, 0);
    shut.stand_in = eventfd(0, EFD_CLOEXEC);
    /* Without spare descriptors the port must still close, although the thread then spins. */
    const bool has_moved = shut.socket >= 0 && dup3(shut.stand_in, search.fd, O_CLOEXEC) >= 0;

    shutdown(has_moved ? shut.socket : search.fd, SHUT_RDWR);
    return shut;
}

/* A poll from before the move looks at the stand-in, but only the socket can wake it. Linux wakes
 * a socket's waiters at each shutdown, although a second one fails. */
void descriptors_wake_listener(struct shut_listener listener)
{
    if (listener.stand_in >= 0) {
        eventfd_write(listener.stand_in, 1);
        close(listener.stand_in);
    }
    if (listener.socket >= 0) {
        shutdown(listener.socket, SHUT_RDWR);
        close(listener.socket);
    }
}
