/* The TLS relay for https_listen. Debian's CivetWeb cannot use OpenSSL 3, so one thread terminates
 * TLS and copies bytes to and from a loopback port of CivetWeb, the "web server". The relay parses
 * no HTTP. https_clients.h tells the web server each client's real address.
 *
 * Guarantees:
 * - Clients use TLS 1.2 or later, and the certificate can be reloaded under load.
 * - Bytes pass unchanged. At most one TLS record is buffered in each direction.
 * - A connection takes no worker before the first byte of its first request. From then on,
 *   api/seats.h deals with incomplete requests.
 * - At the connection limit, a new connection evicts one whose client is slow: in its handshake,
 *   before its first byte, or in reading. If there is none, the new connection waits.
 * - Handshakes run in slices of a few milliseconds, and open connections are served between the
 *   slices. So a flood of handshakes does not stall the open connections. */
#ifndef FLORIN_HTTPS_H
#define FLORIN_HTTPS_H

#include "api/tls/https_clients.h"
#include "api/metrics/metrics.h"
#include "api/throttle/delays.h"
#include "statemachine/base/report.h"

struct https;

struct https_files {
    const char *certificate; /* PEM, followed by any intermediate certificates */
    const char *key;         /* its key, PEM, private (private_file.h), no passphrase */
};

/* 0 if the files hold a certificate and its key, even an expired one; otherwise -1 with the error.
 */
[[nodiscard]] int https_files_check(const struct https_files *files, struct fault *fault);

struct https_options {
    const char *listen; /* "10.0.0.1:8443", "[::]:8443"; port 0: any free one */
    struct https_files files;
    bool plain;           /* no TLS: for an IPv6 http_listen, which Debian's CivetWeb cannot bind */
    uint16_t server_port; /* where the web server listens, at HTTPS_INNER_ADDRESS */
    unsigned connections_max; /* not counting one for each delayed response */
    unsigned handshake_timeout_ms;
    unsigned idle_timeout_ms;    /* from the end of the handshake until the first byte */
    unsigned answer_timeout_ms;  /* for the client to read pending output */
    const struct delays *delays; /* may be NULL; these four are borrowed until https_close */
    struct https_clients *clients;
    struct metrics *metrics;
    struct reporter *reporter; /* or NULL */
};

/* Starts the relay's thread. Returns 0 once the relay is listening, or -1 with the fault. A
 * certificate that has expired or is not valid yet is used all the same, with a warning, because it
 * should not keep the whole node from starting. */
[[nodiscard]] int https_open(struct https **https, const struct https_options *options,
                             struct fault *fault);

/* The port on which the relay listens. Any thread. */
unsigned https_port(const struct https *h);

/* Loads the certificate that new connections get from now on. Returns -1 with the fault, and keeps
 * the old certificate, if the new one is unusable or is not valid at this time. Any thread, one at
 * a time. */
[[nodiscard]] int https_reload(struct https *h, const struct https_files *files,
                               struct fault *fault);

/* The seconds until the leaf certificate expires; negative if it has expired. Like the checks of
 * https_open and https_reload, this ignores the dates of intermediate certificates. */
int64_t https_valid_s(struct https *h);

/* Stops accepting connections, delivers the web server's remaining output, and ends the thread.
 * Waits at most two seconds for clients. Stop the web server first. Accepts NULL. */
void https_close(struct https *h);

#endif
