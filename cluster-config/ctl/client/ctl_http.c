/* JSON calls to the nodes.
 *
 * What guarantees that a repeat is safe: every command carries its id, and the ledger decides an id
 * once. So an attempt that was lost, or answered 503 or 504, is repeated at the next endpoint until
 * the command's time is up. If any attempt may have been applied and none was answered for certain,
 * the exit code says "unknown", never "refused". */
#include "cluster-config/ctl/client/client.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { TRY_MS_PATIENT = 30000, BODY_ITSELF = JSON_COMPACT | JSON_PRESERVE_ORDER };

/* Not the last word. A leader that found no successor may find one in a moment. And when an attempt
 * may have been applied, the change of the members that is under way may be our own: its end will
 * tell. */
static bool worth_repeating(const struct ctl_reply *reply, bool maybe)
{
    return reply->status == 429 || reply->status == 503 || reply->status == 504 ||
           ctl_is_problem(reply, "no_successor") ||
           (maybe && ctl_is_problem(reply, "membership_busy"));
}

void ctl_reply_fault(const struct ctl *ctl, unsigned endpoint, const struct ctl_reply *reply,
                     struct fault *fault)
{
    const char *code = ctl_text(reply->body, "code");
    const char *detail = ctl_text(reply->body, "detail");

    fault_set(fault, "%s: %s (%d)%s%s", ctl->endpoints[endpoint], code[0] ? code : "refused",
              reply->status, detail[0] ? ": " : "", detail);
}

static bool is_final(struct ctl_retry *r, const struct ctl_reply *reply, struct fault *fault)
{
    (void)fault;
    return !worth_repeating(reply, r->maybe_applied);
}

/* True if the last response stands. When time is up, a conflict that persists does too, unless the
 * change in its way may be our own. */
static bool attempts(struct ctl *ctl, const struct ctl_request *request, struct ctl_reply *reply,
                     struct ctl_retry *r)
{
    *r = (struct ctl_retry){.is_final = is_final, .attempt_ms = ctl->patient ? TRY_MS_PATIENT : 0};
    return ctl_retry(ctl, request, r, reply) || (reply->status == 409 && !r->maybe_applied);
}

/* The server's remedy for these names fields of the API. */
static void name_options(const struct ctl_reply *reply)
{
    if (ctl_is_problem(reply, "choice_required")) {
        ctl_fail(CTL_OK, "%s",
                 strstr(ctl_text(reply->body, "detail"), "missing_win") != NULL
                     ? "repeat the release with --missing-win or --another-win"
                     : "`report exceptions --kind after_void` has the play's row; decide it with "
                       "`exception resolve SEQ VERSION`");
    } else if (ctl_is_problem(reply, "already_settled") &&
               strstr(ctl_text(reply->body, "detail"), "total_win") != NULL) {
        ctl_fail(CTL_OK, "`round show` has what is won; --total-win states the whole win");
    } else if (ctl_is_problem(reply, "revision_required")) {
        ctl_fail(CTL_OK,
                 "use `player unblock`, or give the revision of `player show` in --if-revision");
    }
}

/* The answer was for certain and is not a success: say which, in one line. */
static int refused(struct ctl *ctl, const char *method, const struct ctl_reply *reply,
                   bool repeated)
{
    const char *code = ctl_text(reply->body, "code");
    const char *detail = ctl_text(reply->body, "detail");
    const char *why = detail[0] ? detail : ctl_text(reply->body, "title");
    const json_t *fields = json_object_get(reply->body, "fields");
    char *differ = json_is_array(fields) ? json_dumps(fields, JSON_COMPACT) : NULL;
    int rc;

    if ((ctl_is_problem(reply, "already_exists") && (repeated || ctl->options.if_missing)) ||
        (strcmp(method, "DELETE") == 0 && reply->status == 404 && repeated)) {
        free(differ);
        return CTL_OK; /* what was wanted is so */
    }
    if (ctl->expected != NULL && ctl_is_problem(reply, ctl->expected)) {
        free(differ);
        return CTL_REFUSED; /* the caller knows what to do about it */
    }
    if (ctl->options.json && reply->body != NULL) {
        ctl_show_json(reply->body);
    }
    rc = ctl_fail(ctl_exit_of_status(EXITS_CALL, reply->status), "%s (%d)%s%s%s%s",
                  code[0] ? code : "refused", reply->status, why[0] ? ": " : "", why,
                  differ ? "; differs in " : "", differ ? differ : "");
    name_options(reply);
    free(differ);
    return rc;
}

/* A 2xx response is no success yet if the operation waits for a second person. */
static int accepted(const struct ctl *ctl, const struct ctl_reply *reply)
{
    const char *approval = ctl_text(reply->body, "approval");

    if (reply->status != 202 || approval[0] == '\0') {
        return CTL_OK;
    }
    if (ctl->options.json) {
        ctl_show_json(reply->body);
    }
    return ctl_fail(CTL_PENDING,
                    "pending: this is above your allowance, and has not been applied. A colleague "
                    "must run: florinctl approval approve %s --reason TEXT",
                    approval);
}

bool ctl_is_problem(const struct ctl_reply *reply, const char *code)
{
    return strcmp(ctl_text(reply->body, "code"), code) == 0;
}

int ctl_call(struct ctl *ctl, const char *path, json_t *body, struct ctl_reply *reply)
{
    return ctl_send(ctl, body == NULL ? "GET" : "POST", path, body, reply);
}

/* There was no answer for good. */
static int no_answer(const struct ctl *ctl, const struct fault *fault, bool maybe)
{
    if (maybe) {
        return ctl_fail(CTL_UNKNOWN,
                        "outcome unknown after %" PRIu64 " ms: it may have been applied, now or "
                        "later; repeat the same command with the same id (last: %s)",
                        ctl->options.timeout_ms, fault->text);
    }
    return ctl_fail(CTL_UNAVAILABLE, "no node could answer within %" PRIu64 " ms (last: %s)",
                    ctl->options.timeout_ms, fault->text);
}

int ctl_look(struct ctl *ctl, const char *path, struct ctl_reply *reply)
{
    const struct ctl_request request = {.method = "GET", .path = path};
    struct ctl_retry r;

    return attempts(ctl, &request, reply, &r) ? CTL_OK : no_answer(ctl, &r.fault, false);
}

int ctl_consult(struct ctl *ctl, const char *path, const char *body, struct ctl_reply *reply)
{
    const struct ctl_request request = {
        .method = body == NULL ? "GET" : "POST", .path = path, .body = body};
    struct ctl_retry r = {.is_final = is_final, .once = true};

    return ctl_retry(ctl, &request, &r, reply) ? reply->status : 0;
}

/* A failed launch or sign-on leaves nothing that a second one would duplicate. */
static bool may_book(const struct ctl_request *request)
{
    return strcmp(request->method, "GET") != 0 && strcmp(request->path, "/v1/launches") != 0 &&
           strcmp(request->path, "/v1/sso/start") != 0 &&
           strcmp(request->path, "/v1/sso/finish") != 0;
}

int ctl_send_text(struct ctl *ctl, const char *method, const char *path, const char *body,
                  struct ctl_reply *reply)
{
    const struct ctl_request request = {.method = method, .path = path, .body = body};
    struct ctl_retry r;

    if (!attempts(ctl, &request, reply, &r)) {
        return no_answer(ctl, &r.fault, r.maybe_applied && strcmp(method, "GET") != 0);
    }
    const bool succeeded = reply->status / 100 == 2;
    int rc = succeeded ? accepted(ctl, reply) : refused(ctl, method, reply, r.maybe_applied);

    if ((succeeded || (rc == CTL_OK && r.maybe_applied)) && strcmp(method, "GET") != 0) {
        ctl->has_written = true;
    }
    /* A node's 500 and a foreign proxy's 502 can follow the booking. So does the 502 of free rounds
     * that the game provider has not confirmed. */
    if (rc == CTL_UNAVAILABLE && (reply->status >= 500 || r.maybe_applied) && may_book(&request)) {
        return ctl_fail(CTL_UNKNOWN, "outcome unknown: it may have been applied; repeat the same "
                                     "command with the same id");
    }
    return rc;
}

int ctl_send(struct ctl *ctl, const char *method, const char *path, json_t *body,
             struct ctl_reply *reply)
{
    char *text = body != NULL ? json_dumps(body, BODY_ITSELF) : NULL;
    int rc = body != NULL && text == NULL ? ctl_fail(CTL_USAGE, "the request is not valid UTF-8")
                                          : ctl_send_text(ctl, method, path, text, reply);

    json_decref(body);
    free(text);
    return rc;
}

int ctl_submit(struct ctl *ctl, const char *method, const char *path, json_t *body)
{
    struct ctl_reply reply = {0};
    int rc = ctl_send(ctl, method, path, body, &reply);

    ctl_reply_release(&reply);
    return rc;
}
