/* The part of a principal's policy that the API enforces after authentication: disabling, the
 * allow-list and the rate limit. Shared by keys and dialects. Any thread. */
#ifndef FLORIN_ACCESS_H
#define FLORIN_ACCESS_H

#include "api/codec/problem.h"
#include "api/http/network.h"
#include "api/throttle/limiter.h"
#include "statemachine/types/query.h"

struct access {
    bool disabled;
    uint32_t rate_per_s; /* 0: no limit */
    struct network allowed[IP_ALLOW_MAX];
    uint8_t n_allowed;
    bool restricted; /* admit only addresses in `allowed`, even if that list is empty */
};

void access_init(struct access *access, bool disabled, const struct policy *policy);

/* Admits one request and counts it in the limiter's `bucket`. 0, or -1 with 403 or 429. */
[[nodiscard]] int access_check(const struct access *access, const char *principal,
                               const char *address, struct limiter *limiter, const char *bucket,
                               struct problem *problem);

#endif
