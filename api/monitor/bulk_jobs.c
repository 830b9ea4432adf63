/* Finds when the oldest unfinished bulk jobs started; bulk_jobs.h has the contract. */
#include "api/monitor/bulk_jobs.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/metrics/series.h"
#include "statemachine/base/feature_level.h"

constexpr int PAGE_JOBS = 100;

static void take_page(struct bulk_gauge *gauge, struct cursor in, uint64_t now_ms)
{
    unsigned n = 0;

    for (; in.left > 0; n++) {
        const struct bulk_job job = bulk_job_take(&in);

        if (in.failed) {
            break;
        }
        uint64_t *oldest_ms = &gauge->oldest_so_far_ms[job.status];

        if ((job.status == BULK_RUNNING || now_ms < job.created_ms + BULK_TWIN_MS) &&
            (*oldest_ms == 0 || job.started_ms < *oldest_ms)) {
            *oldest_ms = job.started_ms;
        }
        snprintf(gauge->after, sizeof gauge->after, "%.*s", (int)job.name.len, job.name.base);
    }
    if (n == PAGE_JOBS) {
        return;
    }
    gauge->after[0] = '\0';
    for (enum bulk_status status = 0; status < BULK_STATUSES; status++) {
        atomic_store(&gauge->oldest_ms[status], gauge->oldest_so_far_ms[status]);
        gauge->oldest_so_far_ms[status] = 0;
    }
}

void bulk_gauge_refresh(struct bulk_gauge *gauge, const struct shard_call *call,
                        const struct gate_view *view)
{
    const struct query q = {QUERY_BULK_JOBS, .id = slice_of(gauge->after), .limit = PAGE_JOBS};
    struct bytes page = {0};

    if (view->feature_level >= FEATURE_LEVEL_11 &&
        shard_query(call, SHARD_LOCAL, TICKET_STALE_QUERY, &q, &page) == 0) {
        take_page(gauge, cursor_of(page.base, page.len), view->clock_ms);
    }
    bytes_release(&page);
}

void bulk_gauge_write(struct bulk_gauge *gauge, struct bytes *out)
{
    series_header(out, "florin_bulk_job_oldest_timestamp_seconds", "gauge",
                  "When the oldest running bulk job started, and the oldest stopped one that can "
                  "be resumed; 0 if there is none.");
    for (enum bulk_status status = 0; status < BULK_STATUSES; status++) {
        if (status != BULK_FINISHED) {
            series_line(out, "florin_bulk_job_oldest_timestamp_seconds{status=\"%s\"} %" PRIu64,
                        bulk_status_name(status), atomic_load(&gauge->oldest_ms[status]) / 1000);
        }
    }
}
