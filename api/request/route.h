/* Route tables. Each protocol (/v1, a provider dialect, the console) defines a constant mount, and
 * api/router/mounts.c lists them all.
 *
 * Handlers and hooks run on the request's worker thread and may block. Those that return int
 * return 0, or -1 after setting x->problem. */
#ifndef FLORIN_ROUTE_H
#define FLORIN_ROUTE_H

#include "api/request/exchange.h"

enum route_body {
    BODY_NONE,
    BODY_OPTIONAL, /* JSON or MessagePack, parsed into x->tree */
    BODY_REQUIRED,
    BODY_RAW,    /* buffered in x->body and not parsed; may be empty */
    BODY_STREAM, /* unread until the handler calls exchange_read */
};

/* Where a route's work happens in a sharded deployment. Every route must state it. */
enum route_scope {
    SCOPE_UNSTATED,
    ON_THIS_NODE,
    ON_HOME,          /* the catalogue; a stale read uses this node's copy */
    ON_OWNER,         /* the shard of the player, session or transaction that the request names */
    ON_ALL,           /* the handler combines all shards, after routing_cover_all */
    ON_NAMED,         /* the route's queries go to the shard that the parameter `shard` names */
    ON_NAMED_NODE,    /* the whole request runs on a node of that shard */
    ON_THIS_OR_NAMED, /* likewise, but without the parameter it runs on this node */
};

/* What a node that is behind (gate_is_behind) does with a route. Such a node may be authenticating
 * with outdated API keys. */
enum route_behind {
    BEHIND_BY_METHOD, /* serves a GET and what stays ON_THIS_NODE, and refuses the rest */
    BEHIND_SERVES,    /* the route only reads, or repairs the cluster */
    BEHIND_REFUSES,   /* the route follows the ledger, which would seem idle on this node */
};

/* As a route's `needs`: open to a key with any scopes, or none. */
constexpr int NO_SCOPE = SCOPES_ALL + 1;

struct route {
    const char *method;
    /* Matched against the undecoded path, and used as the label in metrics and logs. `{name}`
     * matches one id (x->ids). A final `{name...}` matches the rest, even if empty (x->rest). */
    const char *path;
    unsigned roles; /* bits 1 << enum role; 0: the router does not authenticate */
    enum route_body body;
    enum route_scope scope;
    /* A key with scopes must have one of these (enum staff_scope). If none is stated, a GET needs
     * SCOPE_READ and any other method is closed to such a key. */
    unsigned needs;
    enum route_behind behind;
    bool long_ids;       /* the ids in the path are of transactions, players or rounds, not names */
    bool foreign_ids;    /* with long_ids: any other id is mapped by foreign_id, not rejected */
    bool reads_query;    /* without it, a query string is an error on any method but GET */
    bool polled;         /* an operator's calls are too frequent to log each one */
    bool follows_player; /* the parameter `player` can take the place of `shard` */
    int (*handle)(struct exchange *x);
    /* Optional: decides the member `retry` of x->problem, also before the body is parsed. */
    bool (*asks_retry)(const struct exchange *x);
    uint64_t stream_max; /* size limit of a BODY_STREAM body, in bytes */
    const void *data;    /* for the handler: x->route->data */
};

static inline bool route_names_shard(const struct route *route)
{
    return route != NULL && route->scope >= ON_NAMED;
}

struct mount {
    /* The first mount whose prefix starts the path serves the request. NULL: this mount is reached
     * only through another's `begin`. */
    const char *prefix;
    const struct route *routes; /* the first match wins */
    int n_routes;

    /* Optional. Runs before the route is matched and the body is read. It may set x->context, and
     * may point x->mount at another listed mount, such as that of the provider's dialect. */
    int (*begin)(struct exchange *x);
    /* Sets x->who on routes that name roles. NULL: exchange_authenticate. */
    int (*authenticate)(struct exchange *x);
    /* Writes x->problem into the emptied response, and may change x->status and x->content_type.
     * x->route may be NULL. NULL: an RFC 9457 problem document. */
    void (*fail)(struct exchange *x);
    /* Appends the request's transaction ids for the log: see refusal_ids. NULL: those of /v1. */
    void (*ids)(const struct exchange *x, struct bytes *out);
};

#endif
