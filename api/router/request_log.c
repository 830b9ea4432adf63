#include "api/router/request_log.h"

#include <stdio.h>

#include "api/metrics/principals.h"
#include "api/request/counting.h"
#include "api/request/refusal.h"
#include "api/v1/handlers.h"
#include "api/throttle/limiter.h"
#include "api/router/routes.h"

enum { IDS_TEXT_MAX = 300 };

/* 50 lines at once and 10 a second after that; or one line in 10 s. */
static const struct limiter_rule each_request = {.burst = 50, .interval_ns = 100000000};
static const struct limiter_rule seldom = {.burst = 1, .interval_ns = INT64_C(10000000000)};

/* A disabled or throttled provider is not admitted, but its secret has told who it is. */
static const char *principal_of(const struct exchange *x)
{
    return x->who.role != ROLE_NONE ? x->who.name : x->proven.name;
}

static bool is_overloaded(const struct exchange *x)
{
    return x->problem.status == 503 && strcmp(x->problem.code, "overloaded") == 0;
}

void request_count(const struct exchange *x, uint64_t took_us)
{
    const struct principal_request request = {
        .name = principal_of(x),
        .role = x->who.role != ROLE_NONE ? x->who.role : x->proven.role,
        .status = x->problem.status,
        .unpaid = x->unpaid,
        .overloaded = is_overloaded(x),
        .took_us = took_us,
    };

    principal_metrics_count(x->api->principal_metrics, &request);
    counting_add_native(x);
}

/* Each principal has its own allowance, so that one's flood hides no line of another. */
static bool may_log(const struct exchange *x, const char *topic, struct limiter_rule rule)
{
    char name[32 + ID_MAX]; /* with slashes: no key is called so */
    unsigned retry_after_s;

    snprintf(name, sizeof name, "/log/%s/%s", topic, principal_of(x));
    return limiter_take(x->api->limiter, slice_of(name), rule, limiter_now_ns(), &retry_after_s);
}

/* What a request is found by in the log. */
struct marks {
    char request[sizeof " trace=" + ID_MAX + TRACE_ID_LEN]; /* `ID`, or `ID trace=ID` */
    char ids[sizeof " ids=\"\"" + IDS_TEXT_MAX];            /* ` ids="ID,ID"`, or empty */
};

/* A provider's id may hold any byte. */
static void append_printable(struct bytes *out, struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        uint8_t c = (uint8_t)text.base[i];

        bytes_append_u8(out, c < ' ' || c > '~' || c == '"' || c == '\\' ? '?' : c);
    }
}

static struct marks marks_of(const struct exchange *x)
{
    const char *trace_id = x->headers.trace_id;
    struct bytes fields = {0}, text = {0};
    struct refusal_field field;
    struct marks m = {.ids = ""};

    snprintf(m.request, sizeof m.request, "%s%s%.*s", x->request_id,
             trace_id != NULL ? " trace=" : "", TRACE_ID_LEN, trace_id != NULL ? trace_id : "");
    if (x->route != NULL) {
        (x->mount->ids != NULL ? x->mount->ids : refusal_native_ids)(x, &fields);
    }
    for (struct cursor in = cursor_of(fields.base, fields.len);
         refusal_field_take(&in, &field) && text.len + field.value.len < IDS_TEXT_MAX;) {
        bytes_append_u8(&text, ',');
        append_printable(&text, field.value);
    }
    if (text.len > 0) {
        snprintf(m.ids, sizeof m.ids, " ids=\"%.*s\"", (int)text.len - 1, text.base + 1);
    }
    bytes_release(&fields);
    bytes_release(&text);
    return m;
}

static void log_principal(const struct exchange *x)
{
    if (x->unpaid > 0 && may_log(x, "unpaid", seldom)) {
        const struct marks m = marks_of(x);

        report(x->api->reporter, LEVEL_WARN, "api",
               "a win or rollback was refused: the player may be unpaid",
               "provider=%s request=%s%s refused=%u code=%s "
               "remedy=\"see docs/monitoring/alerts.md#florinproviderunpaid\"",
               principal_of(x), m.request, m.ids, x->unpaid,
               x->problem.status != 0 ? x->problem.code : "-");
    }
    if (is_overloaded(x) && principal_of(x)[0] != '\0' && may_log(x, "overloaded", seldom)) {
        report(x->api->reporter, LEVEL_WARN, "api",
               "refusing a principal's requests: they exceed what the node can take",
               "principal=%s from=%s "
               "remedy=\"see docs/operating/troubleshooting.md#requests-get-503-overloaded\"",
               principal_of(x), x->remote);
    }
}

static void log_request(const struct exchange *x, bool failed, enum level level, uint64_t took_us)
{
    const struct marks m = marks_of(x);
    struct fault why = {""};

    if (failed && x->problem.detail[0] != '\0') {
        fault_set(&why, "%s", x->problem.detail);
    }
    bool has_why = why.text[0] != '\0';

    report(x->api->reporter, level, "api", failed ? "request failed" : "slow request",
           "request=%s method=%s route=%s from=%s principal=%s status=%d code=%s ms=%llu%s%s%s%s%s",
           m.request, x->method == NULL ? "-" : x->method, x->route == NULL ? "-" : x->route->path,
           x->remote, x->who.name[0] == '\0' ? "-" : x->who.name, x->status,
           failed && x->problem.code != NULL ? x->problem.code : "-",
           (unsigned long long)took_us / 1000, m.ids, has_why ? " why=\"" : "", why.text,
           has_why ? "\"" : "",
           has_why ? "" : " remedy=\"if it recurs, see docs/operating/troubleshooting.md\"");
}

void request_log(const struct exchange *x, uint64_t took_us)
{
    /* A dialect may report a failure with another HTTP status. */
    const bool is_known = x->who.role != ROLE_NONE || x->problem.disabled;
    int status = is_known && x->problem.status != 0 ? x->problem.status : x->status;
    /* That a node is not ready is an answer, and asked for again and again. */
    bool probe = x->route != NULL && x->route->handle == handle_ready;
    bool failed = status >= 500 && !probe;
    /* A stream lasts as long as its client wants. */
    bool slow = !probe && x->stream == NULL && !x->responded && x->streamed == 0 &&
                took_us >= (uint64_t)x->api->slow_ms * 1000;

    log_principal(x);
    if ((failed || slow) && may_log(x, "request", each_request)) {
        log_request(x, failed, status == 500 ? LEVEL_ERROR : LEVEL_WARN, took_us);
    }
}
