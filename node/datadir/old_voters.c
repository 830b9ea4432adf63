/* Refuses `recover --lead` if the cluster that it would replace still seems to run.
 *
 * Only `recover --lead` makes this check; the recovery of a single node does not. The check only
 * opens TCP connections, to the voters in the survivor's log. A minority may still run, because it
 * cannot commit anything.
 *
 * This guards against a mistake, and proves nothing. A voter that this host cannot reach counts as
 * stopped, although it may serve clients on its side of a partition. A voter runs if any
 * address of its name accepts. Another program at a peer address counts as a running voter, which
 * is why --force skips the check. */
#include "node/datadir/old_voters.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "consensus/os/monotonic.h"
#include "consensus/os/peer_address.h"
#include "statemachine/base/alloc.h"

constexpr int WAIT_US = 1000000;

/* The connections under way to one voter, one for each of its addresses. */
struct attempts {
    int *sockets; /* owned; -1 where the attempt has failed at once */
    size_t n;
};

/* A socket that has begun to connect, or -1. */
static int dial(const struct addrinfo *to)
{
    int fd = socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    if (fd >= 0 && connect(fd, to->ai_addr, to->ai_addrlen) != 0 && errno != EINPROGRESS) {
        close(fd);
        fd = -1;
    }
    return fd;
}

static struct attempts dial_every_address(const char *text)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct attempts attempts = {0};
    struct peer_address address;
    struct addrinfo *found;
    struct fault ignored;

    if (peer_address_parse(&address, text, false, &ignored) != 0 ||
        getaddrinfo(address.host, address.port, &hints, &found) != 0) {
        return attempts;
    }
    for (const struct addrinfo *each = found; each != NULL; each = each->ai_next) {
        attempts.sockets =
            xreallocarray(attempts.sockets, attempts.n + 1, sizeof *attempts.sockets);
        attempts.sockets[attempts.n++] = dial(each);
    }
    freeaddrinfo(found);
    return attempts;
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

/* Releases the attempts. */
static bool any_connects(struct attempts attempts, uint64_t deadline_us)
{
    bool connected = false;

    for (size_t i = 0; i < attempts.n; i++) {
        if (attempts.sockets[i] >= 0 && connects(attempts.sockets[i], deadline_us)) {
            connected = true;
        }
    }
    free(attempts.sockets);
    return connected;
}

int old_voters_check_stopped(const struct survivor *s, struct fault *fault)
{
    struct configuration_voter voters[STATUS_MEMBERS_MAX];
    struct attempts attempts[STATUS_MEMBERS_MAX];
    size_t n = configuration_voters(slice_of_bytes(&s->members), voters), running = 0;

    for (size_t i = 0; i < n; i++) {
        attempts[i] = dial_every_address(voters[i].address);
    }
    uint64_t deadline_us = monotonic_us() + WAIT_US;

    for (size_t i = 0; i < n; i++) {
        running += any_connects(attempts[i], deadline_us);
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
