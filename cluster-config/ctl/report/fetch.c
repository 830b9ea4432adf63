/* Downloads a report from whichever endpoint can serve it. An endpoint with reports turned off is
 * passed over. While a node is still indexing the ledger, each advance of its index renews
 * --timeout. */
#include "cluster-config/ctl/report/report.h"

constexpr int SILENCE_S = 900; /* a node prepares a download for up to 10 minutes */

struct fetch {
    json_int_t indexed[CTL_ENDPOINTS_MAX];
    bool disabled[CTL_ENDPOINTS_MAX]; /* the endpoint has reports turned off */
    unsigned n_disabled;
    struct ctl_progress progress;
};

static void note_indexing(struct ctl_retry *r, const json_t *progress)
{
    json_int_t done = json_integer_value(json_object_get(progress, "done"));
    json_int_t total = json_integer_value(json_object_get(progress, "total"));
    struct fetch *f = r->context;

    if (done > f->indexed[r->endpoint] && done < total) {
        f->indexed[r->endpoint] = done;
        r->deadline_ms = ctl_now_ms() + r->ctl->options.timeout_ms;
        ctl_progress(&f->progress, "%s is indexing the ledger: %lld of %lld entries",
                     r->ctl->endpoints[r->endpoint], done, total);
    }
}

static bool is_final(struct ctl_retry *r, const struct ctl_reply *reply, struct fault *fault)
{
    struct fetch *f = r->context;

    if (ctl_is_problem(reply, "reports_disabled")) {
        f->n_disabled += !f->disabled[r->endpoint];
        f->disabled[r->endpoint] = true;
        fault->text[0] = '\0';
        return f->n_disabled == r->ctl->n_endpoints;
    }
    note_indexing(r, json_object_get(reply->body, "progress"));
    return !ctl_is_transient(reply);
}

int ctl_report_fetch(struct ctl *ctl, const char *path, int fd)
{
    const struct ctl_sink sink = {.fd = fd, .silence_s = SILENCE_S};
    const struct ctl_request request = {.method = "GET", .path = path, .sink = &sink};
    struct fetch f = {0};
    struct ctl_retry r = {.is_final = is_final, .context = &f};
    struct ctl_reply reply = {0};
    bool final = ctl_retry(ctl, &request, &r, &reply);
    int rc = CTL_OK;

    ctl_progress_end(&f.progress);
    if (f.n_disabled == ctl->n_endpoints) {
        rc = ctl_fail(
            CTL_UNAVAILABLE,
            "every endpoint has `reports = no`, and no member that it can use serves reports");
    } else if (!final || reply.status != 200) {
        rc = ctl_fail(final ? ctl_exit_of_status(EXITS_FILE, reply.status) : CTL_UNAVAILABLE, "%s",
                      r.fault.text);
    }
    ctl_reply_release(&reply);
    return rc;
}
