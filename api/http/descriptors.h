/* The process's sockets by their addresses: CivetWeb tells neither the descriptors it listens on
 * nor those of its connections. Any thread; whoever calls sees to it that what it looks for is not
 * closed meanwhile. */
#ifndef FLORIN_API_DESCRIPTORS_H
#define FLORIN_API_DESCRIPTORS_H

#include <netdb.h>

struct socket_end {
    char address[NI_MAXHOST]; /* numeric, without brackets */
    int port;
};

/* The process's own end of a descriptor, and the other one. False: it has none, or is no internet
 * socket. */
bool descriptor_own_end(int fd, struct socket_end *end);
bool descriptor_peer_end(int fd, struct socket_end *end);

/* Calls `each` for every open descriptor; it may shut them down, and closes none. 0, or the
 * system's error. */
int descriptors_each(void (*each)(void *context, int fd), void *context);

/* A peer that has closed the connection looks half-closed until it is sent something. */
enum peer_state { PEER_OPEN, PEER_HALF_CLOSED, PEER_GONE };

/* Does not wait. */
enum peer_state descriptor_peer_state(int fd);

/* Lingering close: half-closes the connection, then discards up to about 4 MiB of input, until the
 * client closes or is silent for 2 s. Ignores a negative `fd`. */
void descriptors_linger(int fd);

/* A listener that was shut down. Both are -1 if there was none. */
struct shut_listener {
    int socket;   /* the listener, under another descriptor */
    int stand_in; /* an eventfd, which is also under the listener's former descriptor */
};

/* Shuts the socket down that listens at this "HOST:PORT" with any port, "[HOST]:PORT" or "PORT",
 * and has this port. A thread that polls its descriptor goes on sleeping; a poll of the socket
 * itself would return at once, and spin. The descriptor stays its owner's to close. */
struct shut_listener descriptors_shut_listener(const char *listen, int port);

/* Wakes that thread, and releases the listener. */
void descriptors_wake_listener(struct shut_listener listener);

#endif
