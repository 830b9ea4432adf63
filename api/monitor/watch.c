/* Probes other shards' endpoints to tell a slow call from a hung node; watch.h has the contract.
 *
 * Ordinary calls avoid an endpoint that seems hung, so only a probe can show that the endpoint
 * works again. At most one probe runs for each endpoint. Each probe has a thread of its own, so
 * that a hung endpoint delays no other probe. A probe waits up to 5 s, a request's default timeout,
 * because a shard that answers within that time is not hung.
 *
 * A waiting call normally needs evidence that the shard works elsewhere before it leaves its
 * endpoint. A call without that evidence asks for probes of all the shard's endpoints, including
 * those that owe no answer.
 *
 * A probe's result goes only into the endpoint's health. An endpoint that hangs while no call waits
 * for its shard goes unnoticed here; links.h probes every endpoint, and reports failures to the
 * operator. */
#define _GNU_SOURCE 1 /* pthread_setname_np, pthread_tryjoin_np */
#include "api/monitor/watch.h"

#include <poll.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "api/http/thread_stack.h"
#include "api/shard/health.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/alloc.h"

enum {
    TICK_MS = 100,
    UNSHARDED_TICK_MS = 1000,
    /* a request's default timeout: a shard that answers within it is not hung */
    PROBE_TIMEOUT_US = 5000000,
};

struct probe {
    struct watch *watch;
    const struct topology *topology;
    unsigned shard;
    struct slice url; /* borrowed from the topology */
    pthread_t thread;
    bool running; /* not joined yet */
};

struct watch {
    struct shards *shards;
    pthread_t thread;
    pthread_attr_t probe_attributes;
    int stop_fd;
    struct probe probes[SHARDS_MAX + 1][SHARD_ENDPOINTS_MAX];
};

static bool stops_within(const struct watch *watch, int wait_ms)
{
    return poll(&(struct pollfd){watch->stop_fd, POLLIN, 0}, 1, wait_ms) == 1;
}

static bool is_stopping(const void *watch)
{
    return stops_within(watch, 0);
}

/* The result is not needed here, because the RPC client records it in the endpoint's health. */
static void *run_probe(void *context)
{
    const struct probe *probe = context;
    struct problem ignored = {0};
    const struct shard_call call = {
        .shards = probe->watch->shards,
        .topology = probe->topology,
        .request_id = "watch",
        .deadline_us = time_steady_us() + PROBE_TIMEOUT_US,
        .problem = &ignored,
        .probed = probe->url,
        .cancel = {is_stopping, probe->watch},
    };

    (void)shard_query(&call, probe->shard, TICKET_QUERY, &(struct query){.type = QUERY_HEAD}, NULL);
    return NULL;
}

static void watch_shard(struct watch *watch, const struct topology *topology, unsigned shard)
{
    struct shard_health *health = rpc_client_health(watch->shards->client, shard);
    struct shard_endpoint endpoints[SHARD_ENDPOINTS_MAX];
    unsigned n = health_endpoints(health, topology->map.shards[shard].endpoints, endpoints);
    bool all = health_take_doubt(health);

    for (unsigned i = 0; i < n; i++) {
        struct probe *probe = &watch->probes[shard][i];

        probe->running = probe->running && pthread_tryjoin_np(probe->thread, NULL) != 0;
        if (!probe->running &&
            (all || health_rank(endpoints[i], NEED_LOG, time_steady_us()) >= ENDPOINT_DOUBTED)) {
            *probe = (struct probe){watch, topology, shard, .url = endpoints[i].url};
            /* Without a free thread, the next tick tries again. */
            probe->running =
                pthread_create(&probe->thread, &watch->probe_attributes, run_probe, probe) == 0;
        }
    }
}

static void *run_watch(void *context)
{
    struct watch *watch = context;
    const struct topology *topology = NULL;

    pthread_setname_np(pthread_self(), "shard-watch");
    while (!stops_within(watch, topology == NULL ? UNSHARDED_TICK_MS : TICK_MS)) {
        topology = atomic_load(&watch->shards->current);
        for (unsigned shard = SHARD_HOME; topology != NULL && shard <= topology->map.count;
             shard++) {
            watch_shard(watch, topology, shard);
        }
    }
    return NULL;
}

struct watch *watch_start(struct shards *shards)
{
    struct watch *watch = xcalloc(1, sizeof *watch);

    watch->shards = shards;
    watch->stop_fd = eventfd(0, EFD_CLOEXEC);
    thread_stack_attributes(&watch->probe_attributes);
    if (watch->stop_fd < 0 || pthread_create(&watch->thread, NULL, run_watch, watch) != 0) {
        abort_with("cannot start a thread, or open its file descriptor");
    }
    return watch;
}

void watch_stop(struct watch *watch)
{
    eventfd_write(watch->stop_fd, 1);
    pthread_join(watch->thread, NULL);
    for (unsigned shard = SHARD_HOME; shard <= SHARDS_MAX; shard++) {
        for (unsigned i = 0; i < SHARD_ENDPOINTS_MAX; i++) {
            if (watch->probes[shard][i].running) {
                pthread_join(watch->probes[shard][i].thread, NULL);
            }
        }
    }
    pthread_attr_destroy(&watch->probe_attributes);
    close(watch->stop_fd);
    free(watch);
}
