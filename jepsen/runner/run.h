/* One run of the suite: a cluster on ground of its own, clients that use it, faults that hurt it.
 */
#ifndef FLORIN_RUN_H
#define FLORIN_RUN_H

#include <stdatomic.h>

#include "jepsen/runner/client.h"
#include "jepsen/runner/members.h"
#include "tests/cluster/cluster.h"

enum { CLIENTS_MAX = 128 };

#define STRICT_KEY_ID     "st"
#define STRICT_KEY_SECRET "strict-provider-secret-for-tests"

/* Of a node, by its id. Nodes reach each other by name, and clients reach them by address. */
#define RUN_ADDRESS "127.73.0.%d"
#define RUN_NAME    "node%d.test"

struct options {
    const char *florind, *florinctl, *checker; /* programs */
    const char *ground;                        /* jepsen/ground.sh */
    const char *preload;                       /* libraries for nodes: power.h's, and libfaketime */
    const char *out;                           /* folder for history, ledgers and report; exists */
    const char *nemesis;  /* names with commas between them, "mixed" or "none" */
    const char *workload; /* a name, or "mixed" */
    uint64_t seed;
    unsigned seconds, nodes, clients, rate; /* rate: steps a second of all clients together */
    unsigned shards;                        /* each has `nodes` nodes */
    bool keep;                              /* the nodes' logs and data, also when all is well */
};

struct run {
    struct options options;
    const char *id; /* the supervising process's pid: names namespaces and the folder */
    struct cluster cluster;
    struct run_shard shards[RUN_SHARDS_MAX];
    struct http http; /* the nemesis's */
    struct client *clients;
    pthread_t monitor, report_sampler;
    struct chance chance;         /* the nemesis's */
    struct members members;       /* likewise */
    atomic_uint nodes;            /* bit i: node i is called, watched and hurt */
    bool away[CLUSTER_NODES_MAX]; /* stopped by a fault: its end is no surprise */
    unsigned shard_kills;         /* so far; the shards take turns */
    char surprise[256];           /* a node ended by itself: that fails a run; "": none did */
    atomic_bool stop;
    /* While reads_only is set, clients begin no step of their workload. Once in_steps is 0 too,
     * the first client is the nemesis's to use. */
    atomic_bool reads_only;
    atomic_uint in_steps;
    atomic_ulong ended[3]; /* calls, by ending */
    atomic_ulong races;    /* of workload idempotency */
    atomic_ulong settlements, reviews, chargebacks, bonus_steps,
        dialect_steps;                            /* steps begun in these workloads */
    atomic_ulong judged_payments, wrong_payments; /* of workload unallocated */
};

/* Does all of it. Exit code: 0 and the checker is content, 1 it is not, 2 the run itself failed. */
int run_do(struct run *run);

/* Ends the process with exit code 2. */
[[noreturn]] void run_die(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* A POST to the first node that must succeed. */
void run_create(struct run *run, const char *key, const char *path, const char *body);

/* Runs a verb of ground.sh for this run, with more arguments until NULL; ends the process when it
 * fails: a fault that did not happen proves nothing. */
void run_ground(const struct run *run, const char *verb, ...) __attribute__((sentinel));

/* The FIFO of node i's power (jepsen/power/power.h). */
void run_power_path(const struct run *run, int i, char path[static RUN_PATH_MAX]);

/* Node i is one of those that are called, watched and hurt, from now on or no more. */
void run_node_in(struct run *run, int i);
void run_node_out(struct run *run, int i);
bool run_has_node(const struct run *run, int i);
unsigned run_node_count(const struct run *run);
/* One of them. */
int run_any_node(const struct run *run, struct chance *chance);

/* One node more, on ground of its own, formatted to join, started; its index. */
int run_new_node(struct run *run);

/* Kills a node, and notes if it had already ended by itself. */
void run_kill(struct run *run, int i);

/* Notes nodes that ended by themselves. */
void run_look_after(struct run *run);

/* Starts node i again if it ended meanwhile. */
void run_restart_if_ended(struct run *run, int i);

/* Waits for the end of node i, which was sent SIGTERM; one that does not stop in order fails the
 * run.
 */
void run_stopped(struct run *run, int i);

/* Waits for /readyz of node i. */
bool run_ready(struct run *run, int i, unsigned limit_ms);

/* What every node has in the end: OUT/ledger-N.jsonl. */
void run_collect(struct run *run);

/* Runs the checkers on the collected files. Returns the highest exit code. */
int run_check(const struct run *run);

/* Watches who leads, until run->stop. */
void *monitor_watch(void *run);

#endif
