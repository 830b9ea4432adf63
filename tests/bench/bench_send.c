/* Sends a load to local nodes, for benchmarks that are scripts, and prints the result as JSON.
 * A BATCH of 0 sends single bets, and any other sends rounds (LOAD_ROUNDS). The KEY "etcd" sends
 * single bets to etcd. With a RATE of requests a second the loop is open, with random arrivals like
 * those of pgbench. Otherwise it is closed. With --mishaps, some bets of the rounds are refused
 * or rolled back. Each request takes one of up to 128 keys at random, so a key that is listed twice
 * sends twice as much.
 *
 * usage: bench_send [--mishaps] PORT[,PORT...] KEY[,KEY...] PLAYERS CONNECTIONS BATCH SECONDS
 * REQUESTS [RATE] */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/bench/load/load.h"

static unsigned number(const char *text)
{
    return (unsigned)strtoul(text, NULL, 10);
}

static enum load_work work_of(const char *key, unsigned batch)
{
    if (strcmp(key, "etcd") == 0) {
        return LOAD_ETCD;
    }
    return batch == 0 ? LOAD_BETS : LOAD_ROUNDS;
}

static void on_warmed(void *context)
{
    (void)context;
}

int main(int argc, char **argv)
{
    const bool with_mishaps = argc > 1 && strcmp(argv[1], "--mishaps") == 0;

    argc -= with_mishaps;
    argv += with_mishaps;
    if (argc != 8 && argc != 9) {
        fprintf(stderr, "usage: bench_send [--mishaps] PORT[,PORT...] KEY[,KEY...] PLAYERS "
                        "CONNECTIONS BATCH SECONDS REQUESTS [RATE]\n");
        return 2;
    }
    uint16_t ports[LOAD_PORTS_MAX];
    const char *keys[LOAD_KEYS_MAX];
    struct load load = {.ports = ports,
                        .keys = keys,
                        .players = number(argv[3]),
                        .connections = (int)number(argv[4]),
                        .work = work_of(argv[2], number(argv[5])),
                        .batch = (int)number(argv[5]),
                        .with_mishaps = with_mishaps,
                        .seconds = number(argv[6]),
                        .requests = number(argv[7]),
                        .rate_per_s = argc == 9 ? number(argv[8]) : 0,
                        .at_random = true};
    struct load_result r;

    for (char *rest = argv[2];
         load.work != LOAD_ETCD && rest != NULL && load.n_keys < LOAD_KEYS_MAX;) {
        keys[load.n_keys++] = strsep(&rest, ",");
    }
    load.warmed = load.rate_per_s > 0 ? on_warmed : NULL; /* connecting is not a bet's latency */
    for (char *rest = argv[1]; rest != NULL && load.n_ports < LOAD_PORTS_MAX;) {
        ports[load.n_ports++] = (uint16_t)number(strsep(&rest, ","));
    }
    if (load_run(&load, &r) != 0 || r.done == 0) {
        fprintf(stderr, "bench_send: the node booked nothing\n");
        return 1;
    }
    printf("{\"entries\":%llu,\"seconds\":%f,\"medianMs\":%f,\"p99Ms\":%f,\"failed\":%llu}\n",
           (unsigned long long)r.done, r.seconds, (double)latencies_at(&r.ok, 0.5) / 1000,
           (double)latencies_at(&r.ok, 0.99) / 1000, (unsigned long long)r.failed + r.overloaded);
    return 0;
}
