/* GET /v1/log: committed Raft entries for an archiver. */
#include "api/request/parameters.h"
#include "api/v1/audit.h"
#include "api/v1/handlers.h"

static const int64_t HOUR_NS = INT64_C(3600) * 1000000000;

/* Logs and audits a key's reads at most once an hour. The Raft log is as sensitive as a backup, but
 * an archiver polls several times a second. */
static void trace_hourly(struct exchange *x)
{
    static const struct limiter_rule hourly = {.burst = 1, .interval_ns = HOUR_NS};

    if (exchange_take(x, "/archive/", slice_of(x->who.key), hourly) == 0) {
        report(x->api->reporter, LEVEL_INFO, "api", "serving the Raft log",
               "by=%s key=%s from=%s request=%s", x->who.name, x->who.key, x->remote,
               x->request_id);
        audit_record_later(x, "log_read");
    }
    x->problem = (struct problem){0};
}

static int read_page(struct exchange *x, const struct log_request *request)
{
    const struct log_feed *feed = &x->api->log_feed;
    struct fault fault;

    switch (feed->read(feed->impl, request, x->out, &fault)) {
    case LOG_FEED_OK:
        return 0;
    case LOG_FEED_COMPACTED:
        return problem_set(&x->problem, PROBLEM_LOG_COMPACTED,
                           "This node no longer has the entries after %llu. Try another node, or "
                           "take a new base backup.",
                           (unsigned long long)request->after);
    default:
        return problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
    }
}

int handle_log(struct exchange *x)
{
    struct log_request request = {.after = UINT64_MAX, .stored = UINT64_MAX};
    const struct parameter parameters[] = {
        {"after", PARAMETER_NUMBER, &request.after},
        {"stored", PARAMETER_NUMBER, &request.stored},
        {"archived", PARAMETER_NUMBER, &request.archived},
    };

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0) {
        return -1;
    }
    if (request.after == UINT64_MAX) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "missing parameter: after");
    }
    if (request.archived > request.after) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "archived: must not exceed `after`");
    }
    if (request.stored > request.after) {
        request.stored = request.after;
    }
    if (x->api->log_feed.read == NULL) {
        return problem_set(&x->problem, PROBLEM_NOT_FOUND, "%s", "");
    }
    /* An archiver that saw the new generation would leave the old one, so the new generation is not
     * served until it has committed. */
    if (phase_view_is_tentative(x->api->phase)) {
        return problem_set(&x->problem, PROBLEM_UNAVAILABLE,
                           "This node was restored or recovered, and its generation has not "
                           "committed yet. Start a majority of its voters.");
    }
    trace_hourly(x);
    x->content_type = "application/octet-stream";
    return read_page(x, &request);
}
