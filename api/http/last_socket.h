/* Finds the socket of a CivetWeb connection, which a delayed response needs
 * (api/throttle/delays.h).
 *
 * CivetWeb does not expose the descriptor. The connection's addresses do not identify it either,
 * because after a reset a new connection can have the same addresses. This module therefore
 * replaces libc's recv, with which a worker reads each request, and remembers the descriptor for
 * the calling thread. Any thread. */
#ifndef FLORIN_API_LAST_SOCKET_H
#define FLORIN_API_LAST_SOCKET_H

/* Returns the descriptor of this thread's last recv, and forgets it. -1 if the thread has not
 * called recv since the previous last_socket_take. */
int last_socket_take(void);

#endif
