/* Counts the requests of each provider and gateway by result. A dialect may report an error with
 * HTTP 200, so the HTTP metrics cannot give error rates.
 *
 * Memory is fixed: principals beyond PRINCIPAL_METRICS_MAX are not counted. A request takes a lock
 * only if its principal is not counted yet. Any thread. */
#ifndef FLORIN_METRICS_PRINCIPALS_H
#define FLORIN_METRICS_PRINCIPALS_H

#include "api/codec/writer.h"
#include "statemachine/types/command.h"

constexpr int PRINCIPAL_METRICS_MAX = 1024;

struct principal_metrics;

struct principal_metrics *principal_metrics_new(void);
void principal_metrics_free(struct principal_metrics *m);

/* The counts of transactions (transactions.h), which `m` owns. */
struct transaction_counts *principal_metrics_transactions(const struct principal_metrics *m);

struct principal_request {
    const char *name; /* of a principal that exists */
    enum role role;
    int status;      /* the HTTP status that /v1 gives the request's problem, or 0 for a success */
    unsigned unpaid; /* what the request adds to florin_provider_unpaid_total */
    bool overloaded;
    uint64_t took_us;
};

/* Of other roles than provider and gateway, counts only an internal error. */
void principal_metrics_count(struct principal_metrics *m, const struct principal_request *r);

/* Appends Prometheus text, with that of the transactions. */
void principal_metrics_write(const struct principal_metrics *m, struct bytes *out);
/* Writes a list with one map for each principal. */
void principal_metrics_render(const struct principal_metrics *m, struct writer *w);

#endif
