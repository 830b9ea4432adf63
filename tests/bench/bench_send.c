/* Sends a closed-loop load to one local node, for benchmarks that are scripts, and prints the
 * result as JSON. A BATCH of 0 sends single bets, and any other sends rounds (LOAD_ROUNDS).
 *
 * usage: bench_send PORT KEY PLAYERS CONNECTIONS BATCH SECONDS REQUESTS */
#include <stdio.h>
#include <stdlib.h>

#include "tests/bench/load/load.h"

static unsigned number(const char *text)
{
    return (unsigned)strtoul(text, NULL, 10);
}

int main(int argc, char **argv)
{
    if (argc != 8) {
        fprintf(stderr, "usage: bench_send PORT KEY PLAYERS CONNECTIONS BATCH SECONDS REQUESTS\n");
        return 2;
    }
    const uint16_t port = (uint16_t)number(argv[1]);
    const struct load load = {.ports = &port,
                              .n_ports = 1,
                              .key = argv[2],
                              .players = number(argv[3]),
                              .connections = (int)number(argv[4]),
                              .work = number(argv[5]) == 0 ? LOAD_BETS : LOAD_ROUNDS,
                              .batch = (int)number(argv[5]),
                              .seconds = number(argv[6]),
                              .requests = number(argv[7])};
    struct load_result r;

    if (load_run(&load, &r) != 0 || r.done == 0) {
        fprintf(stderr, "bench_send: the node booked nothing\n");
        return 1;
    }
    printf("{\"entries\":%llu,\"seconds\":%f,\"p99Ms\":%f}\n", (unsigned long long)r.done,
           r.seconds, (double)latencies_at(&r.ok, 0.99) / 1000);
    return 0;
}
