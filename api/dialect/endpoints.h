/* An endpoint is a provider or gateway that has a dialect, with its settings decoded and its keys
 * ready for use.
 *
 * Endpoints are cached, so that authenticating a request normally reads no state. A cached endpoint
 * is used only until the node's directory_version (struct gate_view) changes, so new settings take
 * effect on a node as soon as the node has applied them. Only principals that exist are cached, so
 * requests for made-up names cannot fill the cache.
 *
 * An endpoint is immutable and reference-counted. For worker threads. */
#ifndef FLORIN_DIALECT_ENDPOINTS_H
#define FLORIN_DIALECT_ENDPOINTS_H

#include "api/auth/access.h"
#include "api/dialect/dialect.h"

constexpr int DIALECT_SECRET_MAX = 256;

struct endpoint {
    char name[SHORT_ID_MAX + 1];
    const struct dialect *dialect;
    struct dialect_settings settings;
    struct access access;
    struct dialect_key *key;          /* NULL: this node cannot decrypt the secret */
    struct dialect_key *previous_key; /* may be NULL */

    /* Private to endpoints.c. */
    atomic_uint references;
    uint64_t directory_version;
    struct endpoint *next;
    char encoded[]; /* the memory from which `settings` borrows */
};

/* Borrows the list of dialects, which ends with NULL. */
struct endpoints *endpoints_new(const struct dialect *const *dialects);
void endpoints_free(struct endpoints *endpoints);

const struct dialect *const *endpoints_dialects(const struct endpoints *endpoints);
/* NULL if there is no dialect of that name. */
const struct dialect *endpoints_dialect(const struct endpoints *endpoints, struct slice name);

/* Both return 1 with a reference that the caller releases, 0 if the principal has no dialect, or -1
 * with x->problem. `name` must be a valid id. endpoint_find uses the cache, and this node's own
 * state after a miss. endpoint_read always queries, and caches nothing. */
[[nodiscard]] int endpoint_find(struct exchange *x, struct slice name, struct endpoint **endpoint);
[[nodiscard]] int endpoint_read(struct exchange *x, enum ticket_kind kind, struct slice name,
                                struct endpoint **endpoint);
/* Takes a further reference, which any thread may release. */
struct endpoint *endpoint_retain(struct endpoint *endpoint);
void endpoint_release(struct endpoint *endpoint);

#endif
