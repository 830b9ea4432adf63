/* Uplinks: this node's way to each game provider, with its open connections, limits and counters.
 *
 * An HTTP worker takes a slot before it waits for a provider. A provider gets no more slots than
 * its launch_concurrency, and no more than remain free. So providers that hang leave workers for
 * bets, and slots for other providers. Any thread. */
#ifndef FLORIN_UPLINK_H
#define FLORIN_UPLINK_H

#include "api/http/resolve.h"
#include "api/dialect/endpoints.h"
#include "api/launch/response.h"

enum uplink_call { UPLINK_LAUNCH, UPLINK_GAMES, UPLINK_TABLES, UPLINK_ROUNDS, UPLINK_CALLS };

enum { ROUNDS_VALUES_MAX = 65536 }; /* in a response to UPLINK_ROUNDS */

/* Borrows the keyring and `ca_file`, which is NULL for the system's authorities. */
struct uplinks *uplinks_new(unsigned slots, const struct keyring *keyring, const char *ca_file,
                            struct resolver *resolver);
/* See api_server_wind_down. */
bool uplinks_wind_down(struct uplinks *uplinks);
/* Makes every call fail within a second, from now on. */
void uplinks_stop(struct uplinks *uplinks);
void uplinks_free(struct uplinks *uplinks);

/* Valid until uplinks_free. */
struct uplink *uplink_of(struct uplinks *uplinks, const struct endpoint *endpoint);

/* 0 with a slot, which uplink_leave returns, or -1 with the problem. */
int uplink_enter(struct uplink *uplink, const struct endpoint *endpoint, enum uplink_call call,
                 struct problem *problem);
/* Takes a slot only if most of the provider's are free: for a wait that must not crowd out
 * launches. */
bool uplink_enter_if_quiet(struct uplink *uplink, const struct endpoint *endpoint);
void uplink_leave(struct uplink *uplink);

struct uplink_request {
    const struct endpoint *endpoint; /* with a launch_url */
    enum uplink_call call;
    const struct launch *launch;
    unsigned page;
    unsigned timeout_ms;
    const char *cursor;         /* of that page; see launcher.next_page */
    provider_request_fn *build; /* these two: for UPLINK_ROUNDS */
    const struct rounds_order *order;
};

/* Blocks. 0 with a parsed success, or -1 with a fault that is safe to log. The caller releases the
 * response in both cases. */
int uplink_send(struct uplink *uplink, const struct uplink_request *request,
                struct provider_response *response, struct fault *fault);

/* Counts a whole call, which began at `start_us` (time_steady_us), once its response is read. */
void uplink_count(struct uplink *uplink, enum uplink_call call, bool ok, uint64_t start_us);

/* Appends Prometheus text. */
void uplinks_write_metrics(struct uplinks *uplinks, struct bytes *out);

#endif
