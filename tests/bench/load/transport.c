#include "tests/bench/load/transport.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <unistd.h>

static bool handshake(struct transport *t, SSL_CTX *tls)
{
    signal(SIGPIPE, SIG_IGN); /* OpenSSL writes without MSG_NOSIGNAL */
    t->ssl = SSL_new(tls);
    return t->ssl != NULL && SSL_set_fd(t->ssl, t->fd) == 1 && SSL_connect(t->ssl) == 1 &&
           SSL_set_mode(t->ssl, SSL_MODE_ENABLE_PARTIAL_WRITE) != 0 &&
           fcntl(t->fd, F_SETFL, O_NONBLOCK) == 0;
}

int transport_open(struct transport *t, uint16_t port, SSL_CTX *tls)
{
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int on = 1;

    t->ssl = NULL;
    t->fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | (tls == NULL ? SOCK_NONBLOCK : 0), 0);
    if (t->fd < 0 || setsockopt(t->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) != 0 ||
        (connect(t->fd, (struct sockaddr *)&address, sizeof address) != 0 &&
         errno != EINPROGRESS) ||
        (tls != NULL && !handshake(t, tls))) {
        transport_close(t);
        return -1;
    }
    return 0;
}

void transport_close(struct transport *t)
{
    SSL_free(t->ssl);
    if (t->fd >= 0) {
        close(t->fd);
    }
    *t = (struct transport){.fd = -1};
}

static ssize_t tls_result(const struct transport *t, int n)
{
    if (n > 0) {
        return n;
    }
    int error = SSL_get_error(t->ssl, n);

    errno = error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? EAGAIN : ECONNRESET;
    return -1;
}

ssize_t transport_send(const struct transport *t, const void *data, size_t len)
{
    return t->ssl == NULL ? send(t->fd, data, len, MSG_NOSIGNAL)
                          : tls_result(t, SSL_write(t->ssl, data, (int)len));
}

ssize_t transport_receive(const struct transport *t, void *data, size_t len)
{
    return t->ssl == NULL ? recv(t->fd, data, len, 0)
                          : tls_result(t, SSL_read(t->ssl, data, (int)len));
}
