/* The TLS relay for https_listen. Debian's CivetWeb cannot use OpenSSL 3, so one thread terminates
 * TLS and copies bytes to and from CivetWeb's loopback port. It parses no HTTP.
 *
 * Guarantees: TLS 1.2 or later; the certificate can be reloaded under load; bytes and half-closes
 * pass unchanged; at most one TLS record is buffered in each direction; a connection takes no
 * worker before its first request byte. At the connection limit, each new connection evicts one
 * that is handshaking, silent or not reading. api/seats.h deals with incomplete requests.
 * Handshakes take turns in slices of a few milliseconds, between which open connections are served.
 */
#ifndef FLORIN_HTTPS_H
#define FLORIN_HTTPS_H

#include "api/tls/https_clients.h"
#include "api/metrics/metrics.h"
#include "api/throttle/delays.h"
#include "statemachine/base/report.h"

struct https;

struct https_files {
    const char *certificate; /* PEM; with those between it and the authority behind it */
    const char *key;         /* its key, PEM, mode 600, no passphrase */
};

/* 0 if the files hold a certificate and its key, even an expired one; otherwise -1 with the error.
 */
int https_files_check(const struct https_files *files, struct fault *fault);

struct https_options {
    const char *listen; /* "10.0.0.1:8443", "[::]:8443"; port 0: any free one */
    struct https_files files;
    bool plain;           /* no TLS: for an IPv6 http_listen, which Debian's CivetWeb cannot bind */
    uint16_t server_port; /* where the web server listens, at HTTPS_INNER_ADDRESS */
    unsigned connections_max; /* not counting one for each delayed response */
    unsigned handshake_timeout_ms;
    unsigned idle_timeout_ms;    /* after it, until the first byte */
    unsigned answer_timeout_ms;  /* for the client to read pending output */
    const struct delays *delays; /* may be NULL; these four are borrowed until https_close */
    struct https_clients *clients;
    struct metrics *metrics;
    struct reporter *reporter; /* or NULL */
};

/* Listens and serves when it returns 0; -1 with the fault. A certificate that does not hold now is
 * warned of and used: the node is worth more than its HTTPS. */
int https_open(struct https **https, const struct https_options *options, struct fault *fault);

/* The port it listens on. Any thread. */
unsigned https_port(const struct https *h);

/* New connections get this certificate from now on. -1 with the fault: it can't be used, or does
 * not hold now; all stays as it was. Any thread, one at a time. */
int https_reload(struct https *h, const struct https_files *files, struct fault *fault);

/* Seconds until the certificate ends; negative: it has. */
int64_t https_valid_s(struct https *h);

/* Takes no more connections, sends what the web server has left to send (that is stopped first),
 * waits for no client longer than two seconds, ends the thread. NULL is fine. */
void https_close(struct https *h);

#endif
