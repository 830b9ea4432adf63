#include "jepsen/runner/shards.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "jepsen/runner/run.h"
#include "jepsen/runner/workload.h"

constexpr int URLS_MAX = CLUSTER_NODES_MAX * URL_MAX;

const char *shard_name(unsigned shard)
{
    static const char *const names[RUN_SHARDS_MAX] = {"home", "s2", "s3", "s4"};

    return names[shard];
}

unsigned shard_of_node(const struct run *run, int i)
{
    return run->options.shards == 1 ? 0 : (unsigned)i / run->options.nodes;
}

unsigned shard_of_op(const struct run *run, const struct op *op)
{
    for (unsigned shard = 0; op->shard != NULL && shard < RUN_SHARDS_MAX; shard++) {
        if (strcmp(op->shard, shard_name(shard)) == 0) {
            return shard;
        }
    }
    return (unsigned)strtoul(op->player + 1, NULL, 10) % run->options.shards;
}

unsigned shard_nodes(const struct run *run, unsigned shard)
{
    unsigned nodes = 0;

    for (int i = 0; i < CLUSTER_NODES_MAX; i++) {
        nodes |= run_has_node(run, i) && shard_of_node(run, i) == shard ? 1U << i : 0;
    }
    return nodes;
}

void shard_acknowledge(struct run_shard *shard, unsigned node, uint64_t seq)
{
    uint64_t highest = atomic_load(&shard->acknowledged_seq);

    while (seq > highest &&
           !atomic_compare_exchange_weak(&shard->acknowledged_seq, &highest, seq)) {
    }
    atomic_fetch_or(&shard->live_nodes, 1U << node);
}

void shards_record_event(struct run *run, const char *f, json_t *value)
{
    for (unsigned shard = 0; shard < run->options.shards; shard++) {
        recorder_event(&run->shards[shard].recorder, f, json_incref(value));
    }
    json_decref(value);
}

static void list_urls(const struct run *run, unsigned shard, bool by_name,
                      char urls[static URLS_MAX])
{
    unsigned n = run->options.nodes;
    size_t len = 0;

    for (unsigned i = 0; i < n; i++) {
        const struct cluster_node *node = &run->cluster.nodes[shard * n + i];

        len += (size_t)snprintf(urls + len, URLS_MAX - len, "%shttp://%s:%u", i > 0 ? "," : "",
                                by_name ? node->name : node->host, node->http_port);
    }
}

static void join(struct run *run, unsigned shard)
{
    char home[URLS_MAX], home_names[URLS_MAX], urls[URLS_MAX];

    list_urls(run, 0, false, home);
    list_urls(run, 0, true, home_names);
    list_urls(run, shard, true, urls);
    if (cluster_ctl(&run->cluster, run->cluster.operator_key, "shard", "add", shard_name(shard),
                    urls, "--endpoints", home, "--home-endpoints", home_names, "--timeout",
                    "60s") != 0) {
        run_die("cannot add shard %s", shard_name(shard));
    }
}

/* The home shard's players predate the other shards, so they have no directory entries. */
void shards_populate(struct run *run)
{
    char body[64];

    for (unsigned shard = 0; shard < run->options.shards; shard++) {
        if (shard > 0) {
            join(run, shard);
        }
        for (unsigned player = shard; player < PLAYERS; player += run->options.shards) {
            snprintf(body, sizeof body, "{\"id\":\"p%u\",\"shard\":\"%s\"}", player,
                     shard_name(shard));
            run_create(run, run->cluster.platform_key, "/v1/players", body);
        }
    }
}

void shards_open_histories(struct run *run)
{
    char path[2 * RUN_PATH_MAX];

    for (unsigned i = 0; i < run->options.shards; i++) {
        struct run_shard *shard = &run->shards[i];

        snprintf(shard->out, sizeof shard->out, "%s/%s", run->options.out,
                 run->options.shards > 1 ? shard_name(i) : ".");
        snprintf(path, sizeof path, "%.*s/history.edn", RUN_PATH_MAX, shard->out);
        if ((mkdir(shard->out, 0755) != 0 && errno != EEXIST) ||
            recorder_open(&shard->recorder, path) != 0) {
            run_die("cannot write %s: %s", path, strerror(errno));
        }
    }
}

void shards_close_histories(struct run *run)
{
    for (unsigned i = 0; i < run->options.shards; i++) {
        if (recorder_close(&run->shards[i].recorder) != 0) {
            run_die("cannot write %s/history.edn: %s", run->shards[i].out, strerror(errno));
        }
    }
}
