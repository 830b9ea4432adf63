/* Blocking HTTP requests to the identity provider. Any thread. */
#ifndef FLORIN_SSO_FETCH_H
#define FLORIN_SSO_FETCH_H

#include "api/codec/problem.h"
#include "api/http/outbound.h"

constexpr int FETCH_BYTES_MAX = 256 << 10;

struct fetch {
    const char *what; /* for messages: "token endpoint" */
    const char *url;
    struct resolver *resolver;
    const char *ca_file;         /* or NULL */
    const char *user, *password; /* for Basic authentication, or NULL */
    struct slice headers;        /* as in an outbound_request */
    struct slice form;           /* the body of a POST; empty: GET */
    uint64_t deadline_us;        /* by time_steady_us */
};

/* Appends the response's body and returns its status, or returns -1 with the problem. */
[[nodiscard]] int fetch_run(const struct fetch *f, struct bytes *body, struct problem *problem);

#endif
