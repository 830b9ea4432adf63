#include "tests/bench/settle.h"

#include <unistd.h>

#include "tests/bench/usage.h"

/* At rest: less than so much of a processor in so long. */
#define REST_CORES 0.05
enum { REST_LOOK_MS = 500, WAIT_S = 600 };

/* Nodes defer indexing until a report needs it. Version 0.1.0 has no reports and answers 404. */
static void index_reports(struct cluster *c, uint64_t deadline_us)
{
    char url[URL_MAX];
    struct http http;

    http_init(&http);
    for (int i = 0; i < c->n;) {
        cluster_url(c, i, url, "/v1/reports/ggr");
        long status = http_call(&http, "GET", url, c->platform_key, NULL, NULL);

        if (status == 200 || status == 404) {
            i++;
        } else if ((status != 503 && status != 0) || test_now_us() > deadline_us) {
            cluster_die(c, "%s: status %ld", url, status);
        } else {
            usleep(REST_LOOK_MS * 1000);
        }
    }
    http_release(&http);
}

void settle(struct cluster *c)
{
    uint64_t deadline_us = test_now_us() + WAIT_S * UINT64_C(1000000);
    double before, part;

    index_reports(c, deadline_us);
    do {
        before = usage_of(c).cpu_s;
        usleep(REST_LOOK_MS * 1000);
        part = (usage_of(c).cpu_s - before) * 1000 / REST_LOOK_MS;
    } while (part > REST_CORES && test_now_us() < deadline_us);
    if (part > REST_CORES) {
        cluster_die(c, "the nodes still use %.2f cores %d s after the load", part, WAIT_S);
    }
}
