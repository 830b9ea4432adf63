#include "api/router/request_log.h"

#include "api/v1/handlers.h"
#include "api/throttle/limiter.h"
#include "api/router/routes.h"

void request_log(const struct exchange *x, uint64_t took_us)
{
    /* 50 lines at once and 10 a second after that. A name with slashes: no key is called so. */
    static const struct limiter_rule rule = {.burst = 50, .interval_ns = 100000000};
    /* A dialect may report a failure with another HTTP status. */
    int status = x->who.role != ROLE_NONE && x->problem.status != 0 ? x->problem.status : x->status;
    /* That a node is not ready is an answer, and asked for again and again. */
    bool probe = x->route != NULL && x->route->handle == handle_ready;
    bool failed = status >= 500 && !probe;
    /* A stream lasts as long as its client wants. */
    bool slow = !probe && x->stream == NULL && !x->responded && x->streamed == 0 &&
                took_us >= (uint64_t)x->api->slow_ms * 1000;
    unsigned retry_after_s;

    if ((!failed && !slow) || !limiter_take(x->api->limiter, slice_of("/log/request/"), rule,
                                            limiter_now_ns(), &retry_after_s)) {
        return;
    }
    struct fault why = {""};

    if (failed && x->problem.detail[0] != '\0') {
        fault_set(&why, "%s", x->problem.detail);
    }
    bool has_why = why.text[0] != '\0';

    report(
        x->api->reporter, status == 500 ? LEVEL_ERROR : LEVEL_WARN, "api",
        failed ? "request failed" : "slow request",
        "request=%s method=%s route=%s from=%s principal=%s status=%d code=%s ms=%llu%s%s%s%s",
        x->request_id, x->method == NULL ? "-" : x->method, x->route == NULL ? "-" : x->route->path,
        x->remote, x->who.name[0] == '\0' ? "-" : x->who.name, x->status,
        failed && x->problem.code != NULL ? x->problem.code : "-",
        (unsigned long long)took_us / 1000, has_why ? " why=\"" : "", why.text, has_why ? "\"" : "",
        has_why ? "" : " remedy=\"if it recurs, see docs/operating/troubleshooting.md\"");
}
