/* Looks at a port from outside, on a new connection and without a key. One thread.
 *
 * `name` is the name under which clients reach the URL's host, or NULL for that of the URL. */
#ifndef FLORIN_CTL_PROBE_H
#define FLORIN_CTL_PROBE_H

#include "cluster-config/ctl/client/client.h"

/* Whether the port accepts a TCP connection, as that of a frozen process still does. */
bool ctl_probe_port(const struct ctl *ctl, const char *url);

/* The Unix time at which the first certificate on the needed path of the served chain expires, or 0
 * without a handshake. The chain need not be trusted. */
int64_t ctl_probe_certificate(const struct ctl *ctl, const char *url, const char *name);

enum ctl_probe { PROBE_READY, PROBE_UNTRUSTED, PROBE_FAILED };

/* The node that has answered. What it did not say is 0. */
struct ctl_responder {
    json_int_t node, generation;
};

/* Asks for /readyz, trusting the system's authorities beside --ca. The fault explains a failure. */
enum ctl_probe ctl_probe_public(const struct ctl *ctl, const char *url, const char *name,
                                struct ctl_responder *responder, struct fault *fault);

#endif
