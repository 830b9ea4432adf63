/* Only `recover --lead` makes this check; the recovery of a single node does not. The check only
 * opens TCP connections, to the voters in the survivor's log. A minority may still run, because it
 * cannot commit anything.
 *
 * This guards against a mistake, and proves nothing. A voter that this host cannot reach counts as
 * stopped, although it may serve clients on its side of a partition. Only the first address of a
 * name is tried. Another program at a peer address counts as a running voter, which is why --force
 * skips the check. */
#include "node/datadir/old_voters.h"

#include <errno.h>
#include <poll.h>
#include <unistd.h>

#include "consensus/os/monotonic.h"
#include "consensus/os/peer_address.h"

enum { WAIT_US = 1000000 };

/* A socket that has begun to connect, or -1. */
static int dial(const char *text)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct peer_address address;
    struct addrinfo *found;
    struct fault ignored;

    if (peer_address_parse(&address, text, false, &ignored) != 0 ||
        getaddrinfo(address.host, address.port, &hints, &found) != 0) {
        return -1;
    }
    int fd = socket(found->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    if (fd >= 0 && connect(fd, found->ai_addr, found->ai_addrlen) != 0 && errno != EINPROGRESS) {
        close(fd);
        fd = -1;
    }
    freeaddrinfo(found);
    return fd;
}

/* Closes the socket. */
static bool connects(int fd, uint64_t deadline_us)
{
    struct pollfd wait = {fd, .events = POLLOUT};
    uint64_t now_us = monotonic_us();
    int left_ms = now_us < deadline_us ? (int)((deadline_us - now_us) / 1000) : 0;
    bool connected = poll(&wait, 1, left_ms) == 1 && wait.revents == POLLOUT;

    close(fd);
    return connected;
}

int old_voters_check_stopped(const struct survivor *s, struct fault *fault)
{
    struct configuration_voter voters[STATUS_MEMBERS_MAX];
    int sockets[STATUS_MEMBERS_MAX];
    size_t n = configuration_voters(slice_of_bytes(&s->members), voters), running = 0;

    for (size_t i = 0; i < n; i++) {
        sockets[i] = dial(voters[i].address);
    }
    uint64_t deadline_us = monotonic_us() + WAIT_US;

    for (size_t i = 0; i < n; i++) {
        running += sockets[i] >= 0 && connects(sockets[i], deadline_us);
    }
    if (running > n / 2) {
        return fault_set(fault,
                         "%zu of the %zu old voters still run, so that cluster may take bets; "
                         "nothing was done. Stop them for good. If something else answers at "
                         "their peer addresses, add --force",
                         running, n);
    }
    return 0;
}
