/* An upstream is this node's HTTP client for one game provider: its idle connections, its access
 * token, its limit on waiting requests, and its counters.
 *
 * A call to a provider blocks an HTTP worker, so a provider that hangs could take all workers and
 * stop the bets. A worker therefore takes a slot before it waits, from a pool that all providers
 * share. A provider gets another slot only while it holds fewer than its launch_concurrency, and
 * fewer than remain free. One provider can thus take only about half of the pool, and leaves the
 * rest to the others. Any thread. */
#ifndef FLORIN_UPSTREAM_H
#define FLORIN_UPSTREAM_H

#include "api/http/resolve.h"
#include "api/dialect/endpoints.h"
#include "api/launch/response.h"

enum upstream_call {
    UPSTREAM_LAUNCH,
    UPSTREAM_GAMES,
    UPSTREAM_TABLES,
    UPSTREAM_ROUNDS,
    UPSTREAM_CALLS
};

constexpr int ROUNDS_VALUES_MAX = 65536; /* in a response to UPSTREAM_ROUNDS */

/* Borrows the keyring and `ca_file`, which is NULL for the system's authorities. */
struct upstreams *upstreams_new(unsigned slots, const struct keyring *keyring, const char *ca_file,
                                struct resolver *resolver);
/* Begins the node's stop: upstream_enter fails from now on. Never waits, so repeat it until it
 * returns true, which means that no slot is held. A repeat after a second aborts the running
 * calls. */
bool upstreams_wind_down(struct upstreams *upstreams);
/* Makes every running or later call fail within a second. */
void upstreams_stop(struct upstreams *upstreams);
void upstreams_free(struct upstreams *upstreams);

/* Finds or creates the provider's upstream, which is valid until upstreams_free. */
struct upstream *upstream_of(struct upstreams *upstreams, const struct endpoint *endpoint);

/* Takes a slot, which the caller gives back with upstream_leave. Never waits. Returns 0, or -1 with
 * the problem if the provider is at its limit or the node is stopping. */
[[nodiscard]] int upstream_enter(struct upstream *upstream, const struct endpoint *endpoint,
                                 enum upstream_call call, struct problem *problem);
/* Takes a slot only if the provider is far below its limit, and returns whether it did. This is for
 * a wait that must not crowd out launches. */
bool upstream_enter_if_quiet(struct upstream *upstream, const struct endpoint *endpoint);
void upstream_leave(struct upstream *upstream);

struct upstream_request {
    const struct endpoint *endpoint; /* with a launch_url */
    enum upstream_call call;
    const struct launch *launch;
    unsigned page;
    unsigned timeout_ms;
    const char *cursor;         /* for a page after the first; see launcher.next_page */
    provider_request_fn *build; /* `build` and `order` are for UPSTREAM_ROUNDS only */
    const struct rounds_order *order;
};

/* Makes the call, with any login or retry that it needs, and blocks for up to timeout_ms. Returns 0
 * if the response is a success and has been parsed, or -1 with a fault that is safe to log. The
 * caller releases the response in both cases. */
[[nodiscard]] int upstream_send(struct upstream *upstream, const struct upstream_request *request,
                                struct provider_response *response, struct fault *fault);

/* Counts a whole call, which began at `start_us` (time_steady_us), once its response is read. */
void upstream_count(struct upstream *upstream, enum upstream_call call, bool ok, uint64_t start_us);

/* Appends Prometheus text. */
void upstreams_write_metrics(struct upstreams *upstreams, struct bytes *out);

#endif
