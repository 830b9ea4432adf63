/* The retry loop over the endpoints, and the exit code of each HTTP status.
 *
 * The loop tries the endpoints in order, and pauses for longer after each round. It ends when the
 * caller's is_final accepts a response, or when --timeout has passed. The loop sets maybe_applied
 * once an attempt may have taken effect unseen: the response was lost, curl resent the request, or
 * a response that was not final had a 5xx status other than 503. */
#include "cluster-config/ctl/client/client.h"

enum {
    TRY_MS_MAX = 3000, /* a node that hangs must not use up all of --timeout */
    TRY_MS_MIN = 1000, /* cutting the last attempt short would leave its outcome unknown */
    PAUSE_FIRST_MS = 50,
    PAUSE_MAX_MS = 500,
};

static uint64_t at_most(uint64_t value, uint64_t limit)
{
    return value < limit ? value : limit;
}

static uint64_t time_left(const struct ctl_retry *r)
{
    uint64_t now = ctl_now_ms();

    return now < r->deadline_ms ? r->deadline_ms - now : 0;
}

static uint64_t attempt_timeout(const struct ctl_retry *r, const struct ctl_request *request)
{
    uint64_t left = time_left(r);

    if (r->attempt_ms != 0 || request->sink != NULL) {
        return r->attempt_ms;
    }
    return left < TRY_MS_MIN ? TRY_MS_MIN : at_most(left, TRY_MS_MAX);
}

/* Whether to make another attempt. One download can outlast --timeout, so a request with a sink
 * always finishes its round, and every endpoint gets a try. */
static bool may_continue(const struct ctl_retry *r, const struct ctl_request *request,
                         bool round_ended)
{
    if (!round_ended && (r->once || request->sink != NULL)) {
        return true;
    }
    return !r->once && time_left(r) > 0;
}

bool ctl_retry(struct ctl *ctl, const struct ctl_request *request, struct ctl_retry *r,
               struct ctl_reply *reply)
{
    uint64_t pause_ms = PAUSE_FIRST_MS;
    bool answered = false;

    r->ctl = ctl;
    r->deadline_ms = ctl_now_ms() + ctl->options.timeout_ms;
    fault_set(&r->fault, "no answer");
    for (r->endpoint = 0;; r->endpoint = (r->endpoint + 1) % ctl->n_endpoints) {
        bool round_ended = r->endpoint + 1 == ctl->n_endpoints, final = false;
        struct fault fault = {""};

        ctl_reply_release(reply);
        enum ctl_try t =
            ctl_http_try(ctl, r->endpoint, request, attempt_timeout(r, request), reply, &fault);
        if (t == TRY_ANSWERED) {
            r->maybe_applied = r->maybe_applied || reply->was_resent;
            ctl_reply_fault(ctl, r->endpoint, reply, &fault);
            final = r->is_final(r, reply, &fault);
        }
        /* Keep the most useful fault: a failed connection says less about the cluster than another
         * node's earlier response. */
        if (fault.text[0] != '\0' && (t == TRY_ANSWERED || t == TRY_NOT_KEPT || !answered)) {
            r->fault = fault;
            answered = t == TRY_ANSWERED && !r->verbose;
        }
        if (final || t == TRY_NOT_KEPT) {
            return final;
        }
        r->maybe_applied =
            r->maybe_applied || t == TRY_LOST || (reply->status >= 500 && reply->status != 503);
        if (round_ended && !r->once) {
            ctl_pause_ms(at_most(pause_ms, time_left(r)));
            pause_ms = at_most(2 * pause_ms, PAUSE_MAX_MS);
        }
        if (!may_continue(r, request, round_ended)) {
            return false;
        }
        if (r->verbose) {
            ctl_fail(CTL_OK, "%s; trying the next node", r->fault.text);
        }
    }
}

bool ctl_is_transient(const struct ctl_reply *reply)
{
    return reply->status == 429 || reply->status >= 500;
}

int ctl_exit_of_status(enum ctl_exits exits, int status)
{
    /* The first row that covers the status applies. */
    static const struct {
        int from, to;
        enum ctl_exit code[EXITS_KINDS]; /* call, file, backup, verify */
    } rows[] = {
        {400, 400, {CTL_USAGE, CTL_USAGE, CTL_USAGE, CTL_UNAVAILABLE}},
        {401, 401, {CTL_CREDENTIALS, CTL_CREDENTIALS, CTL_CREDENTIALS, CTL_CREDENTIALS}},
        {403, 403, {CTL_CREDENTIALS, CTL_CREDENTIALS, CTL_CREDENTIALS, CTL_CREDENTIALS}},
        {404, 404, {CTL_REFUSED, CTL_USAGE, CTL_UNAVAILABLE, CTL_UNAVAILABLE}},
        {409, 409, {CTL_REFUSED, CTL_USAGE, CTL_UNAVAILABLE, CTL_UNAVAILABLE}},
        {422, 422, {CTL_REFUSED, CTL_USAGE, CTL_UNAVAILABLE, CTL_UNAVAILABLE}},
        {400, 499, {CTL_USAGE, CTL_USAGE, CTL_UNAVAILABLE, CTL_UNAVAILABLE}},
        {100, 399, {CTL_UNAVAILABLE, CTL_USAGE, CTL_UNAVAILABLE, CTL_UNAVAILABLE}},
    };

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        if (status >= rows[i].from && status <= rows[i].to) {
            return (int)rows[i].code[exits];
        }
    }
    return CTL_UNAVAILABLE;
}
