#include "jepsen/runner/reports.h"

#include <errno.h>
#include <sys/param.h>
#include <unistd.h>

enum { SAMPLES = 100, PAUSE_MIN_US = 2000000, POLL_US = 100000, COLLECT_LIMIT_US = 60000000 };

static const char *const names[] = {"ggr", "payments", "liability", "players", "trial-balance"};

constexpr int REPORTS = sizeof names / sizeof *names;

struct sampler {
    struct run *run;
    struct http http;
    FILE *file;
    bool final;
};

static void sampler_open(struct sampler *s)
{
    char path[2 * RUN_PATH_MAX];

    snprintf(path, sizeof path, "%s/reports.jsonl", s->run->options.out);
    s->file = fopen(path, s->final ? "ae" : "we");
    if (s->file == NULL) {
        run_die("cannot write %s: %s", path, strerror(errno));
    }
    http_init(&s->http);
}

static void sampler_close(struct sampler *s)
{
    http_release(&s->http);
    if (ferror(s->file) || fclose(s->file) != 0) {
        run_die("cannot write reports.jsonl: %s", strerror(errno));
    }
}

static bool sample(struct sampler *s, int node, const char *name)
{
    struct run *run = s->run;
    json_t *acknowledged = json_object(), *report = NULL;
    char url[URL_MAX];

    for (unsigned i = 0; i < run->options.shards; i++) {
        json_object_set_new(
            acknowledged, shard_name(i),
            json_integer((json_int_t)atomic_load(&run->shards[i].acknowledged_seq)));
    }
    /* The clock fault may date entries in the future. */
    cluster_url(&run->cluster, node, url, "/v1/reports/%s?group_by=currency&to=2099-12-31", name);
    bool ok = http_call(&s->http, "GET", url, run->cluster.platform_key, NULL, &report) == 200 &&
              report != NULL;
    json_t *line = json_pack("{ss si sb so so?}", "name", name, "node", node + 1, "final", s->final,
                             "acknowledged", acknowledged, "report", report);

    if (ok) {
        json_dumpf(line, s->file, JSON_COMPACT);
        fputc('\n', s->file);
    }
    json_decref(line);
    return ok;
}

void *reports_sample(void *context)
{
    struct run *run = context;
    struct sampler s = {.run = run};
    struct chance chance = {run->options.seed};
    uint64_t due_us = 0;

    sampler_open(&s);
    while (!atomic_load(&run->stop)) {
        if (test_now_us() >= due_us) {
            due_us = test_now_us() +
                     MAX(run->options.seconds * UINT64_C(1000000) / SAMPLES, PAUSE_MIN_US);
            sample(&s, run_any_node(run, &chance), names[chance_below(&chance, REPORTS)]);
        }
        usleep(POLL_US);
    }
    sampler_close(&s);
    return NULL;
}

void reports_collect(struct run *run)
{
    struct sampler s = {.run = run, .final = true};

    sampler_open(&s);
    for (int i = 0; i < run->cluster.n * REPORTS; i++) {
        uint64_t until_us = test_now_us() + COLLECT_LIMIT_US;

        while (run_has_node(run, i / REPORTS) && !sample(&s, i / REPORTS, names[i % REPORTS])) {
            if (test_now_us() > until_us) {
                run_die("node %d serves no %s report: %s", i / REPORTS + 1, names[i % REPORTS],
                        s.http.len > 0 ? s.http.body : "no response");
            }
            usleep(POLL_US);
        }
    }
    sampler_close(&s);
}
