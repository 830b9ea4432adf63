/* Look-ups are slow or fail, by jepsen/names/names.c. A node asks only when it connects, so the
 * fault restarts nodes, and they must be ready again while look-ups are still slow. */
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "jepsen/runner/nemesis.h"

constexpr int READY_LIMIT_MS = 30000;

void nemesis_set_names(const struct run *run, unsigned delay_ms, bool fail)
{
    char path[RUN_PATH_MAX], next[RUN_PATH_MAX + 8];

    snprintf(path, sizeof path, "%s/names", run->cluster.folder);
    snprintf(next, sizeof next, "%s.new", path);
    FILE *file = fopen(next, "we");

    for (int id = 1; file != NULL && id <= CLUSTER_NODES_MAX; id++) {
        char address[32];

        snprintf(address, sizeof address, RUN_ADDRESS, id);
        fprintf(file, RUN_NAME " %s %u\n", id, fail ? "-" : address, delay_ms);
    }
    if (file == NULL || fclose(file) != 0 || rename(next, path) != 0) {
        run_die("can't write %s", path);
    }
}

static void restart_chosen(struct attack *a)
{
    struct run *run = a->run;

    for (int i = 0; i < run->cluster.n; i++) {
        if (attack_has(a, i) && !run->away[i] && run->cluster.nodes[i].pid > 0) {
            run_kill(run, i);
            cluster_start(&run->cluster, i);
        }
    }
}

static void slow_dns_start(struct attack *a)
{
    static const struct {
        unsigned delay_ms;
        bool fail;
        const char *what;
    } faults[] = {
        {1100, false, "look-ups take 1.1 s; restart"},
        {5000, false, "look-ups take 5 s; restart"},
        {5000, true, "look-ups fail after 5 s; restart"},
    };
    unsigned n = chance_below(&a->run->chance, sizeof faults / sizeof *faults);

    attack_say(a, faults[n].what);
    nemesis_set_names(a->run, faults[n].delay_ms, faults[n].fail);
    restart_chosen(a);
    a->must_recover = !faults[n].fail;
}

/* Another fault could keep the nodes from being ready, so that is checked only in a run of this
 * one. */
static void slow_dns_stop(struct attack *a)
{
    struct run *run = a->run;
    bool checks = a->must_recover && strcmp(run->options.nemesis, a->nemesis->name) == 0;

    for (int i = 0; checks && i < run->cluster.n; i++) {
        if (attack_has(a, i) && !run_ready(run, i, READY_LIMIT_MS)) {
            snprintf(run->surprise, sizeof run->surprise,
                     "node %d did not rejoin while look-ups were slow", i + 1);
            checks = false;
        }
    }
    nemesis_set_names(run, 0, false);
}

const struct nemesis nemesis_slow_dns = {"slow-dns", NEMESIS_NODE, slow_dns_start, slow_dns_stop};
