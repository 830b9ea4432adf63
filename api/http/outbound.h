/* HTTP requests to other companies' servers, on libcurl. They block, follow no redirect, verify the
 * server's certificate, and are bounded in time and size. Any thread. */
#ifndef FLORIN_OUTBOUND_H
#define FLORIN_OUTBOUND_H

#include <stdatomic.h>

#include "api/http/resolve.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

enum url_class {
    URL_INVALID,  /* also http on another host, and a URL with credentials or a fragment */
    URL_LOOPBACK, /* http or https */
    URL_REMOTE,   /* https */
};

enum url_class url_classify(const char *url);

/* 0 if the file can serve as a request's ca_file, or -1. */
[[nodiscard]] int outbound_check_ca_file(const char *path, struct fault *fault);

/* Keeps a connection open between requests. One thread uses it at a time. */
struct outbound_client;

/* NULL if libcurl cannot start; outbound_send reports that. */
struct outbound_client *outbound_client_new(void);
void outbound_client_free(struct outbound_client *client);

/* Strings are borrowed. */
struct outbound_request {
    const char *url;
    const char *proxy;           /* "": none. NULL: the environment's */
    struct resolver *resolver;   /* unused with a proxy */
    const char *ca_file;         /* NULL: the system's */
    const char *user, *password; /* for Basic authentication, or NULL */
    struct slice headers;        /* lines of "Name: value", each ending in NUL */
    struct slice body;           /* of a POST, a form by default; empty: GET */
    uint64_t deadline_us;        /* by time_steady_us */
    size_t response_max;         /* bytes, after decompression */
    const atomic_bool *cancel;   /* ends the request within a second; may be NULL */
    bool deletes;                /* a DELETE, without a body */
    /* Forces a new connection, for a request that must not be repeated. If a reused connection
     * closes without a response, libcurl sends the request again by itself. */
    bool at_most_once;
};

/* Appends the response's body and returns its status, or returns -1. The fault quotes nothing of
 * the response, and only the host of the request. */
[[nodiscard]] int outbound_send(struct outbound_client *client,
                                const struct outbound_request *request, struct bytes *response,
                                struct fault *fault);

#endif
