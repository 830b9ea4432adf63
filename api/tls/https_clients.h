/* Tells the web server which client is behind a connection from the TLS relay (https.h). The web
 * server sees every such connection come from loopback, but allow-lists and the audit log need the
 * client's real address.
 *
 * The table maps the local port of the relay's connection to the client's address. The relay adds
 * the entry before it sends the first byte. It then keeps its socket open until the web server has
 * taken the entry or has closed the connection, so the port cannot be reused in between.
 *
 * Guarantee: on the port that is reserved for the relay, a connection gets a client's address only
 * if the relay holds a socket with that connection's address and port, and each entry is given out
 * only once. This keeps other local processes from posing as clients.
 *
 * Any thread. */
#ifndef FLORIN_HTTPS_CLIENTS_H
#define FLORIN_HTTPS_CLIENTS_H

#include "api/http/network.h"

/* The address at which the web server listens for the relay, and from which the relay connects. */
#define HTTPS_INNER_ADDRESS "127.0.0.1"

struct https_clients;

struct https_clients *https_clients_new(void);
void https_clients_free(struct https_clients *c); /* NULL is fine */

/* Sets the web server's port that is reserved for the relay, and tests whether a port is that one.
 * At first no port is reserved, which 0 also means. */
void https_clients_keep_port(struct https_clients *c, uint16_t server_port);
bool https_clients_keeps(struct https_clients *c, int server_port);

/* For the relay, where `port` is the local port of its socket. `put` records the socket's client,
 * `taken` tells whether the web server has read that entry, and `drop` removes the entry. */
void https_clients_put(struct https_clients *c, uint16_t port,
                       const uint8_t address[static ADDRESS_BYTES]);
bool https_clients_taken(struct https_clients *c, uint16_t port);
void https_clients_drop(struct https_clients *c, uint16_t port);

/* For the web server, once for each connection, with the address and port that the connection comes
 * from. Writes the client's address as text. Returns false if the connection is not the relay's. */
bool https_clients_take(struct https_clients *c, const char *from, int port,
                        char client[static NETWORK_TEXT_MAX]);

#endif
