/* Throughput and latency of real nodes on this machine, under load from one thread (load.h). Prints
 * a table and writes tests/bench/results/http.json, with a chart if all loads ran.
 *
 * "cpu" is the CPU time of all nodes per bet, or per request for reads and the mix. It includes the
 * report indexing that the load left pending. "indexed" is the rate until every node has finished
 * that. "client" is the load generator's own CPU time. "memory" is the largest node's anonymous
 * memory before and after the load.
 *
 * usage: bench_http FLORIND [SECONDS [PLAYERS [FILTER [tls] [five] [back]]]]
 *   FILTER  run only loads whose name contains one of these words, such as "256|overload"
 *   tls     use TLS between the nodes
 *   five    run five nodes instead of three, and write http-five.json
 *   back    run the loads in reverse order, which skips the open loops
 * With BENCH_PAUSE set, it stops itself after set-up, so that a profiler can attach and send
 * SIGCONT.
 */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "tests/bench/load/load.h"
#include "tests/bench/pauses.h"
#include "tests/bench/plot.h"
#include "tests/bench/settle.h"
#include "tests/bench/usage.h"
#include "tests/cluster/secure.h"

/* Overload comes over nearly as many connections as all nodes serve at once, from clients who give
 * up what they can't even send for so long. */
enum { IDLE_S = 5, CROWD = 1400, PATIENCE_MS = 100 };

struct step {
    const char *name;
    struct load load;
    double of_best; /* open loop: the rate as a part of the best of the closed ones before it */
};

static const struct step steps[] = {
    {"bets, 1 connection", {.connections = 1}, 0},
    {"bets, 4 connections", {.connections = 4}, 0},
    {"bets, 16 connections", {.connections = 16}, 0},
    {"bets, 64 connections", {.connections = 64}, 0},
    {"bets, 256 connections", {.connections = 256}, 0},
    {"bets, open loop, half the best", {.connections = 384}, 0.5},
    {"overload, the best offered", {.connections = CROWD, .patience_ms = PATIENCE_MS}, 1},
    {"overload, twice the best", {.connections = CROWD, .patience_ms = PATIENCE_MS}, 2},
    {"overload, three times the best", {.connections = CROWD, .patience_ms = PATIENCE_MS}, 3},
    {"overload, three times, at once again",
     {.connections = CROWD, .patience_ms = PATIENCE_MS, .impolite = true},
     3},
    {"HTTPS, 1 connection", {.connections = 1, .https = true}, 0},
    {"HTTPS, 64 connections", {.connections = 64, .https = true}, 0},
    {"realistic mix, 64 connections", {.connections = 64, .work = LOAD_MIX}, 0},
    {"batches of 1,024, JSON", {.connections = 16, .batch = 1024}, 0},
    {"batches of 8,192, JSON", {.connections = 6, .batch = 8192}, 0},
    {"batches of 1,024, msgpack", {.connections = 16, .batch = 1024, .msgpack = true}, 0},
    {"batches of 8,192, msgpack", {.connections = 6, .batch = 8192, .msgpack = true}, 0},
    {"balance reads", {.connections = 64, .work = LOAD_READS}, 0},
    {"stale balance reads", {.connections = 64, .work = LOAD_STALE_READS}, 0},
};

struct figures {
    double per_s, indexed_per_s;
    double cpu_us, client_us; /* for each bet or request */
};

static void print_result(const struct step *step, const struct load_result *r, struct figures f,
                         const struct pauses *pauses, const long anon_kib[2])
{
    printf("%-38s %9.0f /s %9.0f /s  %7.2f %7.2f %7.2f %7.2f  %7.1f %7.1f us  %5ld %5ld MiB",
           step->name, f.per_s, f.indexed_per_s, (double)latencies_at(&r->ok, 0.5) / 1000,
           (double)latencies_at(&r->ok, 0.99) / 1000, (double)latencies_at(&r->ok, 0.999) / 1000,
           (double)r->ok.max_us / 1000, f.cpu_us, f.client_us, anon_kib[0] / 1024,
           anon_kib[1] / 1024);
    if (pauses->n > 0) {
        printf("  the machine stood still %u times, %.0f ms at most", pauses->n,
               pauses->longest_ms);
    }
    if (r->overloaded > 0) {
        printf("  %llu times 503 (%llu without Retry-After), p99 %.2f ms",
               (unsigned long long)r->overloaded, (unsigned long long)r->without_wait,
               (double)latencies_at(&r->refused, 0.99) / 1000);
    }
    if (r->unsent > 0) {
        printf("  %llu unsent", (unsigned long long)r->unsent);
    }
    if (r->reconnects > 0) {
        printf("  %llu connections given on", (unsigned long long)r->reconnects);
    }
    if (r->failed > 0) {
        printf("  %llu failed", (unsigned long long)r->failed);
    }
    printf("\n");
    fflush(stdout);
}

/* What nodes take that have nothing to do. */
static void measure_idle(struct cluster *c)
{
    double before, part;

    sleep(1); /* the last of the seeding */
    before = usage_of(c).cpu_s;
    sleep(IDLE_S);
    part = (usage_of(c).cpu_s - before) / (IDLE_S * c->n);
    printf("idle: %.2f %% of a core for each node\n", 100 * part);
}

static double own_cpu_s(void)
{
    struct timespec t;

    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
    return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

/* What the nodes and the load generator had taken when a load's clock started. */
struct start {
    const struct cluster *cluster;
    struct usage usage;
    double client_s;
};

static void note_start(void *context)
{
    struct start *start = context;

    start->usage = usage_of(start->cluster);
    start->client_s = own_cpu_s();
}

/* Runs one load; returns its rate. What it leaves to be written is in its processor time. */
static double run_step(struct cluster *c, const struct step *step, struct load load, double best,
                       json_t *results)
{
    static struct load_result r;
    struct start before = {c, usage_of(c), own_cpu_s()};
    uint16_t ports[LOAD_PORTS_MAX];
    struct usage after;
    struct pause_watch *watch = pauses_begin();
    struct pauses pauses;
    int i;

    for (i = 0; i < c->n; i++) {
        ports[i] = load.https ? c->nodes[i].https_port : c->nodes[i].http_port;
    }
    load.ports = ports;
    load.n_ports = c->n;
    load.key = c->provider_key;
    load.platform_key = c->platform_key;
    load.rate_per_s = step->of_best * best;
    if (load.patience_ms == 0) { /* a crowd comes as it comes */
        load.warmed = note_start;
        load.context = &before;
    }
    if (load_run(&load, &r) != 0) {
        cluster_die(c, "can't connect: %s", strerror(errno));
    }
    double client_s = own_cpu_s() - before.client_s;

    pauses = pauses_end(watch);
    after = usage_of(c);
    double indexing_s = settle(c), us_each = r.done == 0 ? 0 : 1e6 / (double)r.done;
    const struct figures f = {(double)r.done / r.seconds, (double)r.done / (r.seconds + indexing_s),
                              (usage_of(c).cpu_s - before.usage.cpu_s) * us_each,
                              client_s * us_each};

    print_result(step, &r, f, &pauses, (long[]){before.usage.anon_kib, after.anon_kib});
    json_array_append_new(
        results,
        json_pack("{s:s, s:b, s:i, s:i, s:f, s:f, s:I, s:I, s:I, s:I, s:f, s:I, s:I, s:I, s:I, "
                  "s:I, s:f, s:f}",
                  "load", step->name, "bets", load.work == LOAD_BETS && !load.https, "connections",
                  load.connections, "batch", load.batch, "offered_per_s", load.rate_per_s,
                  "per_second", f.per_s, "p50_us", (json_int_t)latencies_at(&r.ok, 0.5), "p99_us",
                  (json_int_t)latencies_at(&r.ok, 0.99), "p999_us",
                  (json_int_t)latencies_at(&r.ok, 0.999), "max_us", (json_int_t)r.ok.max_us,
                  "cpu_us", f.cpu_us, "anon_kib", (json_int_t)after.anon_kib, "overloaded",
                  (json_int_t)r.overloaded, "overloaded_p99_us",
                  (json_int_t)latencies_at(&r.refused, 0.99), "unsent", (json_int_t)r.unsent,
                  "failed", (json_int_t)r.failed, "indexed_per_second", f.indexed_per_s,
                  "client_us", f.client_us));
    return f.per_s;
}

/* Whether the name holds one of the filter's words. */
static bool is_wanted(const char *name, const char *filter)
{
    char words[256];
    char *rest = words, *word;

    snprintf(words, sizeof words, "%s", filter);
    while ((word = strsep(&rest, "|")) != NULL) {
        if (strstr(name, word) != NULL) {
            return true;
        }
    }
    return false;
}

/* Lists the loads if the filter matches none. */
static bool matches_any(const char *filter)
{
    for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
        if (steps[i].of_best == 0 && is_wanted(steps[i].name, filter)) {
            return true;
        }
    }
    fprintf(stderr, "No standalone load matches \"%s\". The loads are:\n", filter);
    for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
        fprintf(stderr, "  %s%s\n", steps[i].name,
                steps[i].of_best > 0 ? " (only after a closed loop)" : "");
    }
    return false;
}

static bool has_option(int argc, char **argv, const char *option)
{
    for (int i = 5; i < argc; i++) {
        if (strcmp(argv[i], option) == 0) {
            return true;
        }
    }
    return false;
}

static void start_cluster(struct cluster *c, const char *florind, int nodes, bool peer_tls)
{
    curl_global_init(CURL_GLOBAL_DEFAULT);
    c->config = ""; /* everything as by default */
    cluster_make(c, florind, nodes);
    if (peer_tls) {
        cluster_secure(c);
    } else {
        cluster_make_ca(c);
    }
    cluster_secure_http(c);
    cluster_start_all(c);
    cluster_wait_ready(c);
    cluster_seed(c, 0, NULL);
}

int main(int argc, char **argv)
{
    static struct cluster cluster;
    int seconds = argc > 2 ? atoi(argv[2]) : 5;
    int players = argc > 3 ? atoi(argv[3]) : 1000;
    const char *filter = argc > 4 ? argv[4] : "";
    bool tls = has_option(argc, argv, "tls"), five = has_option(argc, argv, "five");
    bool back = has_option(argc, argv, "back");
    json_t *results = json_array();
    const size_t n_steps = sizeof steps / sizeof steps[0];
    double best = 0;

    if (argc < 2 || seconds < 1 || players < 1 || argc > 5 + tls + five + back ||
        !matches_any(filter)) {
        fprintf(stderr,
                "usage: bench_http FLORIND [SECONDS [PLAYERS [FILTER [tls] [five] [back]]]]\n");
        return 2;
    }
    start_cluster(&cluster, argv[1], five ? 5 : 3, tls);
    cluster_import_players(&cluster, players, "1000000");
    if (*filter == '\0') {
        measure_idle(&cluster);
    }
    settle(&cluster);
    printf("%d nodes and the load on this machine, %d s each, %d players\n", cluster.n, seconds,
           players);
    printf("%-38s %12s %12s  %7s %7s %7s %7s ms  %4s %7s  %18s\n", "", "", "indexed", "p50", "p99",
           "p99.9", "max", "cpu", "client", "memory");
    if (getenv("BENCH_PAUSE") != NULL) {
        raise(SIGSTOP);
    }
    for (size_t n = 0; n < n_steps; n++) {
        size_t i = back ? n_steps - 1 - n : n;
        struct load load = steps[i].load;
        double rate;

        if (!is_wanted(steps[i].name, filter) || (steps[i].of_best > 0 && (best == 0 || back))) {
            continue;
        }
        load.seconds = (unsigned)seconds;
        load.players = (unsigned)players;
        rate = run_step(&cluster, &steps[i], load, best, results);
        if (load.batch == 0 && load.work == LOAD_BETS && rate > best && steps[i].of_best == 0) {
            best = rate;
        }
    }
    mkdir("tests/bench/results", 0755);
    json_dump_file(results,
                   five ? "tests/bench/results/http-five.json" : "tests/bench/results/http.json",
                   JSON_INDENT(1) | JSON_REAL_PRECISION(8));
    if (*filter == '\0' && !five) {
        plot_write(results, "tests/bench/results/http.svg");
    }
    json_decref(results);
    cluster_destroy(&cluster, false);
    return 0;
}
