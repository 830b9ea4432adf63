/* A non-blocking connection to a local node, plain or with TLS. One thread. */
#ifndef FLORIN_BENCH_TRANSPORT_H
#define FLORIN_BENCH_TRANSPORT_H

#include <openssl/ssl.h>
#include <stdint.h>
#include <sys/types.h>

struct transport {
    int fd;   /* -1 when closed */
    SSL *ssl; /* NULL without TLS */
};

/* Returns 0, or -1 with a closed transport. With `tls` it waits for the handshake; a plain
 * connection completes in the background. */
int transport_open(struct transport *t, uint16_t port, SSL_CTX *tls);
void transport_close(struct transport *t);

/* As send(2) and recv(2). */
ssize_t transport_send(const struct transport *t, const void *data, size_t len);
ssize_t transport_receive(const struct transport *t, void *data, size_t len);

#endif
