#include "tests/bench/settle.h"

#include <pthread.h>
#include <unistd.h>

#include "tests/bench/usage.h"

/* At rest: less than so much of a processor in so long. */
#define REST_CORES 0.05
enum { REST_LOOK_MS = 500, RETRY_MS = 20, WAIT_S = 600 };

struct reader {
    struct cluster *cluster;
    int node;
    uint64_t deadline_us;
    pthread_t thread;
};

/* Nodes defer indexing until a report needs it. */
static void *await_report(void *context)
{
    const struct reader *r = context;
    char url[URL_MAX];
    struct http http;
    long status;

    http_init(&http);
    cluster_url(r->cluster, r->node, url, "/v1/reports/ggr");
    while ((status = http_call(&http, "GET", url, r->cluster->platform_key, NULL, NULL)) != 200) {
        if ((status != 503 && status != 0) || test_now_us() > r->deadline_us) {
            cluster_die(r->cluster, "%s: status %ld", url, status);
        }
        usleep(RETRY_MS * 1000);
    }
    http_release(&http);
    return NULL;
}

static void index_reports(struct cluster *c, uint64_t deadline_us)
{
    struct reader readers[CLUSTER_NODES_MAX];

    for (int i = 0; i < c->n; i++) {
        readers[i] = (struct reader){.cluster = c, .node = i, .deadline_us = deadline_us};
        if (pthread_create(&readers[i].thread, NULL, await_report, &readers[i]) != 0) {
            cluster_die(c, "cannot start a thread");
        }
    }
    for (int i = 0; i < c->n; i++) {
        pthread_join(readers[i].thread, NULL);
    }
}

double settle(struct cluster *c)
{
    uint64_t began_us = test_now_us(), deadline_us = began_us + WAIT_S * UINT64_C(1000000);
    double before, part;

    index_reports(c, deadline_us);
    double indexing_s = (double)(test_now_us() - began_us) / 1e6;

    do {
        before = usage_of(c).cpu_s;
        usleep(REST_LOOK_MS * 1000);
        part = (usage_of(c).cpu_s - before) * 1000 / REST_LOOK_MS;
    } while (part > REST_CORES && test_now_us() < deadline_us);
    if (part > REST_CORES) {
        cluster_die(c, "the nodes still use %.2f cores %d s after the load", part, WAIT_S);
    }
    return indexing_s;
}
