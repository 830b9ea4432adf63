/* Probes a port as an outside client would: on a new connection, and without an API key. One
 * thread.
 *
 * A probe always connects to the URL's host. If `name` is not NULL, the TLS handshake and the
 * request use that name instead of the host's, as a client does that knows only the public name. */
#ifndef FLORIN_CTL_PROBE_H
#define FLORIN_CTL_PROBE_H

#include "cluster-config/ctl/client/client.h"

/* Whether the port accepts a TCP connection. The port of a frozen process still does, which tells a
 * hung node from a stopped one. */
bool ctl_probe_port(const struct ctl *ctl, const char *url);

/* Returns the earliest expiry, in Unix seconds, among the certificates that a client needs to
 * verify the server, including the trusted authority's. Returns 0 if there was no handshake. The
 * chain need not be trusted. */
int64_t ctl_probe_certificate(const struct ctl *ctl, const char *url, const char *name);

enum ctl_probe { PROBE_READY, PROBE_UNTRUSTED, PROBE_FAILED };

/* The node that answered a probe. A field is 0 unless the result is PROBE_READY and the response
 * gave that field. */
struct ctl_responder {
    json_int_t node, generation;
};

/* Asks for /readyz, trusting the system's authorities beside --ca. The fault explains a failure. */
enum ctl_probe ctl_probe_public(const struct ctl *ctl, const char *url, const char *name,
                                struct ctl_responder *responder, struct fault *fault);

#endif
