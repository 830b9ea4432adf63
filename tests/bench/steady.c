#include "tests/bench/steady.h"

#include <math.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/bench/load/load.h"
#include "tests/bench/pauses.h"

constexpr int CONNECTIONS = 64;

struct steady {
    struct load load;
    struct load_result result;
    uint16_t ports[LOAD_PORTS_MAX];
    atomic_bool stop;
    pthread_t thread;
    struct pause_watch *watch;
};

static void *run(void *argument)
{
    struct steady *s = argument;

    if (load_run(&s->load, &s->result) != 0) {
        perror("the load cannot connect");
        exit(1);
    }
    return NULL;
}

struct steady *steady_start(const struct cluster *c, int nodes, int per_second, unsigned players)
{
    struct steady *s = calloc(1, sizeof *s);

    if (s == NULL) {
        abort();
    }
    for (int i = 0; i < nodes; i++) {
        s->ports[i] = c->nodes[i].http_port;
    }
    s->load = (struct load){.ports = s->ports,
                            .n_ports = nodes,
                            .key = c->provider_key,
                            .connections = CONNECTIONS,
                            .rate_per_s = per_second,
                            .seconds = 24 * 3600,
                            .stop = &s->stop,
                            .players = players};
    s->watch = pauses_begin();
    if (pthread_create(&s->thread, NULL, run, s) != 0) {
        abort();
    }
    return s;
}

/* The latency that `part` of all bets had at most, of which `missed` were not booked. */
static double percentile_ms(const struct latencies *booked, uint64_t missed, double part)
{
    double rank = part * (double)(booked->n + missed);

    return rank < (double)booked->n ? (double)latencies_at(booked, rank / (double)booked->n) / 1000
                                    : INFINITY;
}

struct steady_figures steady_end(struct steady *s, const char *name)
{
    const struct latencies *l = &s->result.ok;

    s->stop = true;
    pthread_join(s->thread, NULL);
    struct pauses pauses = pauses_end(s->watch);
    uint64_t missed = s->result.failed + s->result.overloaded + s->result.unsent;
    struct steady_figures f = {.median_ms = percentile_ms(l, missed, 0.5),
                               .p99_ms = percentile_ms(l, missed, 0.99),
                               .p999_ms = percentile_ms(l, missed, 0.999),
                               .max_ms = missed > 0 ? INFINITY : (double)l->max_us / 1000};

    printf("%-44s p50 %.1f  p99 %.1f  p99.9 %.1f  max %.1f ms; %llu bets, %llu over 50 ms\n", name,
           f.median_ms, f.p99_ms, f.p999_ms, f.max_ms, (unsigned long long)l->n + missed,
           (unsigned long long)latencies_above(l, 50000) + missed);
    if (missed > 0) {
        fprintf(stderr,
                "WARNING: %s: %llu bets were not booked, and count as infinitely slow "
                "(%llu got 503, %llu failed otherwise, %llu were not sent)\n",
                name, (unsigned long long)missed, (unsigned long long)s->result.overloaded,
                (unsigned long long)s->result.failed, (unsigned long long)s->result.unsent);
    }
    printf("%-44s %u times over 10 ms, %.0f ms in all, the longest %.1f%s\n",
           "    the machine paused", pauses.n, pauses.total_ms, pauses.longest_ms,
           pauses.sure ? "" : " (or was busy: no right to SCHED_FIFO)");
    free(s);
    return f;
}
