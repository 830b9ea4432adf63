/* Probes the other shards' endpoints, so that an operator learns of a broken link before a request
 * needs that link.
 *
 * Each round probes one endpoint of every other shard. After a pass over all of a shard's
 * endpoints, the shard counts as up if at least one endpoint served the probe. A node that has no
 * leader or awaits a repair counts as failing, although it answers. So does a node whose disk
 * hangs, but only once this node's other calls have shown that (api/shard/health.h): the probe is a
 * stale read, which such a node still serves. A failure is logged with its cause and remedy, as a
 * warning while the shard is up and as an error otherwise. The line is repeated at most once a
 * minute while nothing changes.
 *
 * A probe reads the other shard's map, and so also raises the fence if that map shows that this
 * cluster was replaced (api/shard/fence.h). The metrics show this node's last complete pass, so
 * they trail a failure, and a shard has none until its first pass has ended.
 *
 * Each probe uses a new connection. The interval is a quarter of a second times the number of
 * shards. */
#include "api/monitor/links.h"

#include <stdio.h>
#include <stdlib.h>

#include "api/shard/fence.h"
#include "api/shard/health.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/split.h"

enum {
    INTERVAL_PER_SHARD_US = 250000, /* so a node probes about as often with any number of shards */
    LOG_CHANGE_US = 5000000,        /* the least time between two lines about a shard */
    LOG_REPEAT_US = 60000000,
};

static const char *const remedies[RPC_CAUSES] = {
    [CAUSE_UNREACHABLE] = "start its nodes, and check their disks, the network and its endpoints",
    [CAUSE_NO_LEADER] = "check the node's disk and links, or start a majority of the voters",
    [CAUSE_WRONG_CLUSTER] = "correct the address with florinctl shard endpoints",
    [CAUSE_RESTORED] = "run florinctl shard repair",
    [CAUSE_CLOCK_SKEW] = "synchronize the clocks of both hosts; see docs/operating/clocks.md",
    [CAUSE_SECRET_BOX] =
        "give both nodes the same secret_box_file; see docs/operating/secret-box.md",
};

/* The result of one pass over a shard's endpoints. */
struct pass {
    struct slice shard;             /* its name; empty until an endpoint has been probed */
    unsigned endpoints[RPC_CAUSES]; /* by cause; CAUSE_NONE counts those that serve */
    enum rpc_cause cause;           /* the highest cause that any endpoint had */
    struct fault why;
};

struct link {
    struct slice unprobed; /* the endpoints left in this pass; a topology outlives the links */
    struct pass current, last;
    enum rpc_cause logged_cause;
    bool logged_down;
    uint64_t logged_us;
};

struct links {
    struct reporter *reporter;
    uint64_t due_us;
    pthread_mutex_t lock; /* guards each link's `last` */
    struct link links[SHARDS_MAX + 1];
};

struct links *links_new(struct reporter *reporter)
{
    struct links *links = xcalloc(1, sizeof *links);

    links->reporter = reporter;
    pthread_mutex_init(&links->lock, NULL);
    return links;
}

void links_free(struct links *links)
{
    pthread_mutex_destroy(&links->lock);
    free(links);
}

static void log_pass(struct reporter *reporter, struct link *link)
{
    const struct pass *pass = &link->current;
    bool down = pass->endpoints[CAUSE_NONE] == 0;
    bool changed = pass->cause != link->logged_cause || down != link->logged_down;
    uint64_t now_us = time_steady_us();

    if ((!changed && pass->cause == CAUSE_NONE) ||
        (link->logged_us != 0 &&
         now_us - link->logged_us < (changed ? LOG_CHANGE_US : LOG_REPEAT_US))) {
        return;
    }
    link->logged_cause = pass->cause;
    link->logged_down = down;
    link->logged_us = now_us;
    if (pass->cause == CAUSE_NONE) {
        report(reporter, LEVEL_INFO, "shard", "shard available again at every endpoint",
               "shard=%.*s", (int)pass->shard.len, pass->shard.base);
        return;
    }
    report(reporter, down ? LEVEL_ERROR : LEVEL_WARN, "shard",
           down ? "shard unavailable: requests that need it get 503"
                : "shard endpoint failing: requests go to the shard's other endpoints",
           "shard=%.*s cause=%s why=\"%s\" remedy=\"%s\"", (int)pass->shard.len, pass->shard.base,
           rpc_cause_name(pass->cause), pass->why.text, remedies[pass->cause]);
}

static bool is_hung(const struct shard_call *call, unsigned shard)
{
    struct shard_endpoint endpoints[SHARD_ENDPOINTS_MAX];
    unsigned n = health_endpoints(rpc_client_health(call->shards->client, shard),
                                  call->topology->map.shards[shard].endpoints, endpoints);

    for (unsigned i = 0; i < n; i++) {
        if (slice_equal(endpoints[i].url, call->probed)) {
            return health_rank(endpoints[i], NEED_LOG, time_steady_us()) == ENDPOINT_HUNG;
        }
    }
    return false;
}

static int probe_next(struct shard_call *call, unsigned shard, void *context)
{
    struct links *links = context;
    struct link *link = &links->links[shard];
    struct pass *pass = &link->current;
    enum rpc_cause cause = CAUSE_NONE;

    if (link->unprobed.len == 0) {
        link->unprobed = call->topology->map.shards[shard].endpoints;
        *pass = (struct pass){0};
    }
    call->probed = slice_cut(&link->unprobed, ',');
    call->cause = &cause;
    call->authoritative = true; /* a leaderless or restored node then declines the probe */
    bool hung = is_hung(call, shard);

    if (hung) { /* a full wait would delay the pass and the monitor's other jobs */
        *call = shard_call_part(call, 8);
    }
    if (fence_probe(call, shard) != 0 && cause == CAUSE_NONE) {
        link->unprobed.len = 0; /* this node did not make the call, so the pass says nothing */
        return 0;
    }
    /* A node whose disk hangs still serves the probe's stale read, but counts as unreachable. */
    if (cause == CAUSE_NONE && hung) {
        cause = CAUSE_UNREACHABLE;
        problem_set(call->problem, PROBLEM_UNAVAILABLE, "%.*s: " HEALTH_HUNG_TEXT,
                    (int)call->probed.len, call->probed.base);
    }
    pass->shard = call->topology->map.shards[shard].name;
    pass->endpoints[cause]++;
    if (cause > pass->cause) {
        pass->cause = cause;
        fault_set(&pass->why, "%s", call->problem->detail);
    }
    if (link->unprobed.len == 0) {
        log_pass(links->reporter, link);
        pthread_mutex_lock(&links->lock);
        link->last = *pass;
        pthread_mutex_unlock(&links->lock);
    }
    return 0;
}

void links_probe(struct links *links, const struct shard_call *call)
{
    const struct topology *t = call->topology;
    uint64_t now_us = time_steady_us();

    if (t == NULL || t->self == SHARD_NONE || now_us < links->due_us) {
        return;
    }
    links->due_us = now_us + (uint64_t)t->map.count * INTERVAL_PER_SHARD_US;
    shards_fan_out(call, shards_all(t) & ~SHARD_BIT(t->self), probe_next, links);
}

static void put_text(struct bytes *out, const char *text)
{
    bytes_append(out, text, strlen(text));
}

void links_write_metrics(struct links *links, struct bytes *out)
{
    const struct link *end = links->links + SHARDS_MAX + 1;
    char line[160];

    pthread_mutex_lock(&links->lock);
    put_text(out, "# HELP florin_shard_up 1 if an endpoint of another shard serves this node.\n"
                  "# TYPE florin_shard_up gauge\n");
    for (const struct link *link = links->links; link < end; link++) {
        const struct pass *pass = &link->last;

        if (pass->shard.len > 0) {
            snprintf(line, sizeof line, "florin_shard_up{remote_shard=\"%.*s\"} %d\n",
                     (int)pass->shard.len, pass->shard.base, pass->endpoints[CAUSE_NONE] > 0);
            put_text(out, line);
        }
    }
    put_text(out, "# HELP florin_shard_endpoints_failing Endpoints of another shard that failed "
                  "this node's last probe.\n# TYPE florin_shard_endpoints_failing gauge\n");
    for (const struct link *link = links->links; link < end; link++) {
        const struct pass *pass = &link->last;

        for (enum rpc_cause cause = CAUSE_NONE + 1; pass->shard.len > 0 && cause < RPC_CAUSES;
             cause++) {
            snprintf(line, sizeof line,
                     "florin_shard_endpoints_failing{remote_shard=\"%.*s\",cause=\"%s\"} %u\n",
                     (int)pass->shard.len, pass->shard.base, rpc_cause_name(cause),
                     pass->endpoints[cause]);
            put_text(out, line);
        }
    }
    pthread_mutex_unlock(&links->lock);
}
