/* Counts requests, and writes all of a node's figures as Prometheus text.
 *
 * Counting is lock-free and allocates nothing; any thread. */
#ifndef FLORIN_METRICS_H
#define FLORIN_METRICS_H

#include "consensus/submit.h"
#include "statemachine/base/bytes.h"

struct metrics;

/* `n_routes` routes; route -1 stands for everything that has none. */
struct metrics *metrics_new(int n_routes);
void metrics_free(struct metrics *m);

void metrics_count(struct metrics *m, int route, int status, uint64_t duration_us);
void metrics_count_cut(struct metrics *m);

/* Of HTTPS: a connection more, `open` with it; so many are open; a handshake failed; the
 * certificate ends then (Unix seconds; until it is said, nothing of HTTPS is written). */
void metrics_count_https(struct metrics *m, uint64_t open);
void metrics_set_https_connections(struct metrics *m, uint64_t open);
void metrics_count_https_failed(struct metrics *m);
void metrics_count_https_delayed(struct metrics *m); /* a step of a handshake has waited long */
void metrics_set_https_end(struct metrics *m, int64_t unix_s);

/* From the main loop. */
void metrics_count_loop_blocked(struct metrics *m, uint64_t duration_us);
void metrics_set_query_pauses(struct metrics *m, uint64_t total);

/* Tells the age of the oldest unfinished log sync without the main loop, which may be the thread
 * that hangs in it. Any thread. */
struct sync_watch {
    uint64_t (*age_us)(const void *impl);
    const void *impl;
};

/* How a route is called in the text. */
struct metrics_label {
    const char *method;
    const char *path;
};

/* Appends the text; `labels` has one entry for each route. `status` may be NULL when the node could
 * not tell: then only the counters of requests are written, and florin_up is 0. */
void metrics_write(const struct metrics *m, const struct metrics_label *labels,
                   const struct cluster_status *status, struct bytes *out);

/* Appends the figures that are known also while the main loop hangs. */
void metrics_write_health(uint64_t sync_age_us, bool behind, struct bytes *out);
void metrics_write_log(uint64_t dropped_lines, struct bytes *out);

#endif
