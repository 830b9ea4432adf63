/* A load generator for the benchmarks: HTTP over many kept connections from one thread.
 *
 * Closed loop: every connection has one request under way, always; it shows what the cluster can
 * carry. Open loop: requests are due by the clock, at a fixed rate, whether earlier ones were
 * answered or not, and an answer's latency counts from when its request was due. So a pause of the
 * cluster shows in every request that fell into it ("no coordinated omission"). */
#ifndef FLORIN_BENCH_LOAD_H
#define FLORIN_BENCH_LOAD_H

#include <stdatomic.h>
#include <stdint.h>

enum {
    LOAD_PORTS_MAX = 32,
    LOAD_KEYS_MAX = 128,
    LOAD_CONNECTIONS_MAX = 4096,
    LATENCY_STEPS = 64, /* buckets for each power of two: 1.6 % */
    LATENCY_BUCKETS = 40 * LATENCY_STEPS,
};

enum load_work {
    LOAD_BETS,
    LOAD_ROUNDS,      /* batches of rounds: a bet and a win each, with UUIDs and 200 games */
    LOAD_LATE_WINS,   /* the same, but a win names its bet, and is in its connection's next batch */
    LOAD_MIX,         /* sessions, rounds, wins, rollbacks and retries: mix.h */
    LOAD_READS,       /* a player's balance, linearizable */
    LOAD_STALE_READS, /* ... from the node's own state */
    LOAD_ETCD,        /* the same bets, as transactions of etcd's JSON gateway */
};

struct load {
    const uint16_t *ports; /* of nodes on this machine; connections take turns */
    int n_ports;
    const char *key;          /* KEYID.SECRET */
    const char *platform_key; /* opens the sessions of LOAD_MIX */
    /* If there are any, each bet or batch takes one of these at random, in place of `key`. */
    const char *const *keys;
    unsigned n_keys;
    bool https;
    enum load_work work;
    int connections;
    int batch;         /* bets a request; 0: single ones */
    bool with_mishaps; /* LOAD_ROUNDS: 2% of the bets are refused, and 1% are rolled back */
    bool msgpack;      /* else JSON */
    double rate_per_s; /* requests; 0: closed loop */
    bool at_random;    /* open loop: Poisson arrivals instead of even ones */
    /* Open loop: a request that was due so long ago and found no connection idle is given up, as an
     * impatient client would. 0: never. */
    unsigned patience_ms;
    bool impolite; /* asks again at once after a 503, not after its Retry-After */
    unsigned seconds;
    uint64_t requests; /* ends it earlier, after so many; 0: no limit */
    /* Before the clock starts, every connection has had an answer; then this is called. NULL: the
     * load begins with connections that nobody has taken up yet. */
    void (*warmed)(void *context);
    void *context;
    const atomic_bool *stop; /* ends it before, once it is true; or NULL */
    unsigned players;        /* p0 to p(n-1) */
};

struct latencies {
    uint64_t count[LATENCY_BUCKETS];
    uint64_t n;
    uint64_t max_us;
};

struct load_result {
    uint64_t requests;            /* answered with 200 or 201 */
    uint64_t done;                /* bets or reads in them */
    uint64_t overloaded;          /* answered with 503 */
    uint64_t without_wait;        /* ... of these, without a Retry-After */
    uint64_t failed;              /* any other answer, or none */
    uint64_t repeated;            /* sent again, as the connection had ended when it was sent */
    uint64_t unsent;              /* given up, or overdue at `stop`, before they were sent */
    uint64_t reconnects;          /* the server had ended the connection with an answer */
    double seconds;               /* from the first request to the last answer */
    struct latencies ok, refused; /* since they were due; of refused ones, since they were sent */
};

/* 0, or -1 with errno: no connection. */
int load_run(const struct load *load, struct load_result *result);

void latencies_merge(struct latencies *into, const struct latencies *from);
/* The latency that `part` (0 to 1) of them had at most, to the bucket's upper end. */
uint64_t latencies_at(const struct latencies *l, double part);
/* How many were above `us`, to the bucket's upper end. */
uint64_t latencies_above(const struct latencies *l, uint64_t us);

#endif
