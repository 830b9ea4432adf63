/* The socket of a CivetWeb connection.
 *
 * CivetWeb does not expose it, and its addresses do not identify it: after a reset, a new
 * connection can have the same ones. This module therefore replaces libc's recv, with which a
 * worker reads each request, and remembers the descriptor for the calling thread. Any thread. */
#ifndef FLORIN_API_LAST_SOCKET_H
#define FLORIN_API_LAST_SOCKET_H

/* The descriptor of this thread's last recv since its previous call, or -1. */
int last_socket_take(void);

#endif
