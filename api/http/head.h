/* Validates a request head that CivetWeb has parsed.
 *
 * CivetWeb accepts heads that a proxy could frame differently, which would allow request smuggling.
 * For example, it silently drops all headers after a folded line. It parses in place, replacing
 * delimiters with NUL, so this module checks that the parsed fields cover the whole head.
 * test_http_heads.c verifies that layout against the installed library. Any thread.
 *
 * These get 400, and the connection is closed: a folded or nameless header; a space before the
 * colon; a bare CR or LF; a control character, including a tab; a repeated Authorization, Host or
 * Content-Length; a length together with Transfer-Encoding; more than one empty line before a
 * request. A request without headers, or with an absolute target that names another port, is
 * served, and its connection is then closed. A trailer after the last chunk is ignored. */
#ifndef FLORIN_HEAD_H
#define FLORIN_HEAD_H

#include <stdint.h>

#include "api/codec/problem.h"

enum {
    HEAD_MAX = 16384,
    TRACE_ID_LEN = 32,
    HEAD_FIELDS_MAX = 63, /* the web server would forget what comes after them */
};

struct header_field {
    const char *name, *value;
};

/* A header that was not sent is NULL. */
struct request_headers {
    const char *authorization;
    const char *content_type;
    const char *content_encoding;
    const char *accept;
    const char *timeout;       /* Florin-Timeout-Ms */
    const char *key;           /* Florin-Key; with an hmac key, these two as well */
    const char *timestamp;     /* Florin-Timestamp */
    const char *signature;     /* Florin-Signature */
    const char *last_event_id; /* of a client that takes a stream up again */
    const char *request_id;    /* Florin-Request-Id */
    const char *forwarded;     /* X-Forwarded-For, the last one */
    const char *proxy;         /* Florin-Proxy */
    const char *trace_id; /* the TRACE_ID_LEN hex digits in a valid traceparent; no NUL follows */
};

/* CivetWeb's parse. The strings point into its receive buffer, which is larger than HEAD_MAX. */
struct parsed_head {
    const char *buffer; /* the lowest known address in that buffer */
    const char *method;
    const char *version; /* "1.0" or "1.1" */
    struct header_field fields[HEAD_FIELDS_MAX + 1];
    size_t n_fields;
};

struct head {
    struct request_headers headers;
    bool is_old; /* HTTP/1.0 */
    bool has_host, has_connection, has_trace, body_declared;
    bool chunked;
    bool expects; /* Expect: 100-continue */
    bool keep_alive;
    uint64_t body_len;
};

/* Trims the header values in place and fills *h, which borrows them. 0, or -1 with the problem. */
int head_check(const struct parsed_head *parsed, struct head *h, struct problem *problem);

/* Sets the problem for an unreadable head, by status: 413, 505, or else 400. Returns -1. */
int head_reject(int status, struct problem *problem);

#endif
