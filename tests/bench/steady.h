/* Single bets at a fixed rate from a thread of their own, while something else happens. Latency
 * counts from when a bet was due, so a stall shows in every bet that fell into it. A bet
 * that was refused, failed or never sent counts as infinitely slow. */
#ifndef FLORIN_BENCH_STEADY_H
#define FLORIN_BENCH_STEADY_H

#include "tests/cluster/cluster.h"

struct steady;

struct steady_figures {
    double median_ms, p99_ms, p999_ms, max_ms;
};

/* Sends to the first `nodes` nodes. `c` must outlive the load. */
struct steady *steady_start(const struct cluster *c, int nodes, int per_second, unsigned players);
/* Stops and frees the load, and prints its latencies after `name`. Warns on stderr of bets that
 * were not booked. */
struct steady_figures steady_end(struct steady *s, const char *name);

#endif
