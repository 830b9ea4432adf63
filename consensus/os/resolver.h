/* DNS look-ups that keep each name's last good addresses, so that a slow or failing name server
 * does not cut off a host that was reachable before.
 *
 * getaddrinfo cannot be interrupted, so each look-up has a thread of its own, and a name has one
 * look-up at a time. A late answer is kept even if nobody waits for it any more. Any thread. */
#ifndef FLORIN_RESOLVER_H
#define FLORIN_RESOLVER_H

#include <netinet/in.h>
#include <stdint.h>

#include "statemachine/base/report.h"

enum {
    RESOLVER_DEADLINE_MS = 15000, /* enough for two dead name servers, at 5 s each */
    RESOLVER_ADDRESSES_MAX = 16,  /* of one name; further ones are ignored */
};

/* The fault contains this text while a name's first look-up is running and has not reached its
 * deadline. */
#define RESOLVER_RUNNING_TEXT "is still running"

/* The addresses of one name. Their ports are 0. */
struct resolved {
    unsigned n;
    union resolved_address {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } addresses[RESOLVER_ADDRESSES_MAX];
};

struct resolver;

/* A name in use is looked up again once its last look-up is `refresh_ms` old. The reporter is
 * borrowed, may be NULL, and is told when a name's look-ups become slow, fail or recover. */
struct resolver *resolver_new(uint32_t refresh_ms, struct reporter *reporter);

/* Does not wait for running look-ups: the last of them frees the memory. No other call on the
 * resolver may be in progress. */
void resolver_free(struct resolver *resolver);

enum resolver_result {
    RESOLVER_FOUND,   /* at least one address */
    RESOLVER_PENDING, /* none yet: ask again */
    RESOLVER_FAILED,
};

/* Starts a look-up if one is due, and waits at most `wait_ms`. A name's first look-up is awaited
 * for up to RESOLVER_DEADLINE_MS. A later look-up is awaited only briefly, and not at all if the
 * name has recent addresses. Sets the fault unless the result is RESOLVER_FOUND. */
enum resolver_result resolver_get(struct resolver *resolver, const char *host, uint64_t wait_ms,
                                  struct resolved *found, struct fault *fault);

#endif
