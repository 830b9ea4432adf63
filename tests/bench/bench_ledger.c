/* Grows a ledger on three nodes with the load of a casino, as fast as they accept it.
 * Measures the rate, the CPU time by thread, the latency at saturation, `florinctl verify`, the
 * latency of bets during a backup, and the speed of that backup, its restore and a snapshot
 * transfer. The three speeds are in bytes of the backup. Prints the figures and writes
 * tests/bench/results/ledger.json, where null stands for infinity.
 *
 * usage: bench_ledger BUILD [PLAYERS [ENTRIES [load|apart]]]
 *   BUILD  the folder with florind and florinctl
 *   load   measure only the load
 *   apart  the same, but only a fourth node without a vote has reports; its CPU time is left out
 * A win names its bet, and comes about 8,000 entries later. With WINS=prompt, it follows its bet at
 * once and names only the round.
 * With KEEP set, the cluster's folder is kept, and the restore is skipped. */
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/bench/calm.h"
#include "tests/bench/load/load.h"
#include "tests/bench/pauses.h"
#include "tests/bench/restored.h"
#include "tests/bench/settle.h"
#include "tests/bench/steady.h"
#include "tests/bench/table_sizes.h"
#include "tests/bench/usage.h"

enum { NODES = 3, CONNECTIONS = 8, BATCH = 1024, STEADY_PER_S = 200, QUIET_S = 15 };

/* The ledger grows in tenths. Latency counts once this many of them are in it. */
enum { PARTS = 10, PARTS_BEFORE_LATENCY = 5 };

static const char *const threads[] = {"florind", "checkpointer", "reports", "civetweb-worker"};
constexpr int THREADS = sizeof threads / sizeof threads[0];

struct bench {
    struct cluster cluster;
    unsigned players;
    enum load_work work;
    uint64_t batches; /* of each part */
    json_t *figures;
    char backup[300];
    /* Sums over the parts so far. CPU times are in seconds; the last is that of all threads. */
    uint64_t entries, refused;
    double seconds, indexing_s, cpu[THREADS + 1];
    struct latencies latencies;
};

static void note(struct bench *b, const char *name, double value)
{
    printf("%-44s %.*f\n", name, value < 1000 ? 2 : 0, value);
    json_object_set_new(b->figures, name, isinf(value) ? json_null() : json_real(value));
}

/* Adds the voters' CPU time so far: -1 before the work and 1 after it leave the difference. */
static void count_cpu(struct bench *b, int sign)
{
    struct cluster voters = b->cluster;

    voters.n = NODES;
    for (int i = 0; i < THREADS; i++) {
        b->cpu[i] += sign * usage_of_thread(&voters, threads[i]);
    }
    b->cpu[THREADS] += sign * usage_of(&voters).cpu_s;
}

static void add_reports_node(struct cluster *c)
{
    char address[32];

    c->config = "";
    const int i = cluster_add_node(c, NULL);

    snprintf(address, sizeof address, "127.0.0.1:%u", c->nodes[i].peer_port);
    cluster_start(c, i);
    if (cluster_ctl(c, c->operator_key, "cluster", "add", "4", address) != 0) {
        cluster_die(c, "cannot add the node for the reports");
    }
    cluster_wait_ready(c);
}

static void send_part(struct bench *b, int part)
{
    struct cluster *c = &b->cluster;
    uint16_t ports[NODES];
    struct load_result r;
    const struct load load = {.ports = ports,
                              .n_ports = NODES,
                              .key = c->provider_key,
                              .work = b->work,
                              .connections = CONNECTIONS,
                              .batch = BATCH,
                              .seconds = 24 * 3600,
                              .requests = b->batches,
                              .players = b->players};
    struct pause_watch *watch = pauses_begin();

    for (int i = 0; i < NODES; i++) {
        ports[i] = c->nodes[i].http_port;
    }
    if (load_run(&load, &r) != 0 || r.done != r.requests * BATCH) {
        cluster_die(c, "part %d of the load failed", part + 1);
    }
    struct pauses pauses = pauses_end(watch);

    b->entries += r.done;
    b->refused += r.overloaded + r.failed;
    b->seconds += r.seconds;
    if (part >= PARTS_BEFORE_LATENCY) {
        latencies_merge(&b->latencies, &r.ok);
        latencies_merge(&b->latencies, &r.refused);
    }
    printf("%10llu entries %7.0f /s  p50 %4.0f  p99 %4.0f  max %4.0f ms; the machine paused for "
           "%.0f ms\n",
           (unsigned long long)b->entries, (double)r.done / r.seconds,
           (double)latencies_at(&r.ok, 0.5) / 1000, (double)latencies_at(&r.ok, 0.99) / 1000,
           (double)r.ok.max_us / 1000, pauses.total_ms);
}

/* The CPU time includes the compaction and indexing that the load leaves pending. */
static void grow(struct bench *b, int from_part, int to_part)
{
    count_cpu(b, -1);
    for (int part = from_part; part < to_part; part++) {
        send_part(b, part);
    }
    double indexing_s = settle(&b->cluster);

    printf("%-44s %.1f s\n", "the reports caught up after", indexing_s);
    b->indexing_s += indexing_s;
    count_cpu(b, 1);
}

static void note_load(struct bench *b)
{
    char name[64];

    note(b, "entries/s", (double)b->entries / b->seconds);
    note(b, "entries/s until reports caught up", (double)b->entries / (b->seconds + b->indexing_s));
    for (int i = 0; i <= THREADS; i++) {
        snprintf(name, sizeof name, "CPU us/entry: %s", i < THREADS ? threads[i] : "all threads");
        note(b, name, b->cpu[i] * 1e6 / (double)b->entries);
    }
    note(b, "saturated: median ms", (double)latencies_at(&b->latencies, 0.5) / 1000);
    note(b, "saturated: p99 ms", (double)latencies_at(&b->latencies, 0.99) / 1000);
    note(b, "saturated: batches refused or timed out", (double)b->refused);
}

static double time_command(struct cluster *c, const char *const *words)
{
    uint64_t began_us = test_now_us();

    if (cluster_ctl_wait(c, cluster_ctl_start(c, c->operator_key, words)) != 0) {
        cluster_die(c, "florinctl %s failed", words[0]);
    }
    return (double)(test_now_us() - began_us) / 1e6;
}

static void note_copy(struct bench *b, const char *what, double seconds)
{
    struct stat file;
    char name[64];

    if (stat(b->backup, &file) != 0) {
        cluster_die(&b->cluster, "%s: %s", b->backup, strerror(errno));
    }
    snprintf(name, sizeof name, "%s s", what);
    note(b, name, seconds);
    snprintf(name, sizeof name, "%s MB/s", what);
    note(b, name, (double)file.st_size / 1e6 / seconds);
}

static void measure_backup(struct bench *b)
{
    struct cluster *c = &b->cluster;
    struct steady *bets;

    snprintf(b->backup, sizeof b->backup, "%s/ledger.bak", c->folder);
    if (calm_wait(c->folder) != 0) {
        cluster_die(c, "cannot write to the disk: %s", strerror(errno));
    }
    bets = steady_start(c, NODES, STEADY_PER_S, b->players);
    sleep(QUIET_S);
    note(b, "quiet: p99 ms", steady_end(bets, "bets alone").p99_ms);
    bets = steady_start(c, NODES, STEADY_PER_S, b->players);
    note_copy(b, "backup",
              time_command(c, (const char *const[]){"--json", "backup", b->backup, NULL}));
    note(b, "backup: p99 ms", steady_end(bets, "bets during a backup").p99_ms);
}

static enum load_work choose_work(void)
{
    const char *wins = getenv("WINS");

    if (wins == NULL || wins[0] == '\0' || strcmp(wins, "late") == 0) {
        return LOAD_LATE_WINS;
    }
    if (strcmp(wins, "prompt") != 0) {
        fprintf(stderr, "bench_ledger: WINS is late or prompt\n");
        exit(2);
    }
    return LOAD_ROUNDS;
}

int main(int argc, char **argv)
{
    static struct bench b;
    static const char *const verify[] = {"verify", NULL};
    long players = argc > 2 ? strtol(argv[2], NULL, 10) : 100000;
    long entries = argc > 3 ? strtol(argv[3], NULL, 10) : 4000000;
    const bool all = argc <= 4, apart = !all && strcmp(argv[4], "apart") == 0;
    char florind[400], florinctl[400];

    if (argc < 2 || players < 1 || entries < 1 ||
        (!all && !apart && strcmp(argv[4], "load") != 0)) {
        fprintf(stderr, "usage: bench_ledger BUILD [PLAYERS [ENTRIES [load|apart]]]\n");
        return 2;
    }
    b.players = (unsigned)players;
    b.work = choose_work();
    b.batches = (uint64_t)(entries - 1) / ((uint64_t)PARTS * BATCH) + 1;
    b.figures = json_object();
    snprintf(florind, sizeof florind, "%s/florind", argv[1]);
    snprintf(florinctl, sizeof florinctl, "%s/florinctl", argv[1]);
    b.cluster.florinctl = florinctl;
    b.cluster.config = apart ? "reports = no\n" : "";
    b.cluster.secret_box = apart;
    setlinebuf(stdout);
    curl_global_init(CURL_GLOBAL_DEFAULT);
    cluster_make(&b.cluster, florind, NODES);
    cluster_start_all(&b.cluster);
    cluster_wait_ready(&b.cluster);
    cluster_seed(&b.cluster, 0, NULL);
    if (apart) {
        add_reports_node(&b.cluster);
    }
    cluster_import_players(&b.cluster, (int)players, "1000000");
    settle(&b.cluster);

    grow(&b, 0, 1);
    if (all) {
        note(&b, "verify a tenth: s", time_command(&b.cluster, verify));
    }
    grow(&b, 1, PARTS);
    note_load(&b);
    if (all) {
        note(&b, "verify: s", time_command(&b.cluster, verify));
        measure_backup(&b);
        table_sizes_print(&b.cluster, b.entries);
    }
    if (all && getenv("KEEP") == NULL) {
        note_copy(&b, "restore", restored_make(&b.cluster, b.backup));
        note_copy(&b, "snapshot transfer", restored_join(&b.cluster));
    }
    mkdir("tests/bench/results", 0755);
    json_dump_file(b.figures, "tests/bench/results/ledger.json", JSON_INDENT(1));
    json_decref(b.figures);
    if (getenv("KEEP") != NULL) {
        printf("kept %s\n", b.cluster.folder);
    }
    cluster_destroy(&b.cluster, getenv("KEEP") != NULL);
    return 0;
}
