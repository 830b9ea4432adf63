/* Lists the active stops for /metrics; stops.h has the contract. */
#include "api/monitor/stops.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>

#include "api/metrics/series.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/feature_level.h"
#include "statemachine/types/stops/stop.h"

struct stops_gauge {
    uint64_t read_version; /* the directory_version of `stops`, plus one; 0: never read */
    pthread_mutex_t lock;  /* guards `stops` */
    struct bytes stops;    /* the answer to QUERY_STOPS */
};

struct stops_gauge *stops_gauge_new(void)
{
    struct stops_gauge *gauge = xcalloc(1, sizeof *gauge);

    pthread_mutex_init(&gauge->lock, NULL);
    return gauge;
}

void stops_gauge_free(struct stops_gauge *gauge)
{
    pthread_mutex_destroy(&gauge->lock);
    bytes_release(&gauge->stops);
    free(gauge);
}

void stops_gauge_refresh(struct stops_gauge *gauge, const struct shard_call *call,
                         const struct gate_view *view)
{
    const struct query q = {.type = QUERY_STOPS};
    struct bytes stops = {0};

    if (view->feature_level >= FEATURE_LEVEL_11 && gauge->read_version <= view->directory_version &&
        shard_query(call, SHARD_LOCAL, TICKET_STALE_QUERY, &q, &stops) == 0) {
        const struct bytes old = gauge->stops;

        pthread_mutex_lock(&gauge->lock);
        gauge->stops = stops;
        pthread_mutex_unlock(&gauge->lock);
        gauge->read_version = view->directory_version + 1;
        stops = old;
    }
    bytes_release(&stops);
}

void stops_gauge_write(struct stops_gauge *gauge, struct bytes *out)
{
    series_header(out, "florin_stop_timestamp_seconds", "gauge",
                  "When each active stop was set. An empty principal or game means all.");
    pthread_mutex_lock(&gauge->lock);
    for (struct cursor in = cursor_of(gauge->stops.base, gauge->stops.len); in.left > 0;) {
        const struct stop stop = stop_take(&in);

        if (in.failed) {
            break;
        }
        series_line(
            out, "florin_stop_timestamp_seconds{what=\"%s\",principal=\"%s\",game=\"%s\"} %" PRIu64,
            stop_what_name(stop.what), series_escape(stop.principal).text,
            series_escape(stop.game).text, stop.since_ms / 1000);
    }
    pthread_mutex_unlock(&gauge->lock);
}
