/* Issues and cancels free rounds at their provider.
 *
 * issuing.h has the statuses and the rules for a retry. Nothing here runs in the background: rounds
 * stay pending or unconfirmed until a request retries or cancels them.
 *
 * An attempt counts as under way for twice the provider's launch_timeout_ms plus one second after
 * the rounds last changed, by this node's clock. REPEAT_IF_ABSENT and a forced cancellation rely on
 * the provider having finished by then. A refusal makes the rounds pending again only if they were
 * pending before that attempt, because it says nothing about an earlier request.
 *
 * A restore can lose the record of an attempt, so even pending rounds are looked up before their
 * request is sent. If no look-up is possible, a retry after such a loss requests the rounds a
 * second time.
 *
 * If a grant or a retry learns that the provider has failed to issue the rounds, they are cancelled
 * for good, and an unused bonus is ended, so that staff can grant the whole offer again. A used
 * bonus is left alone, and the error then warns staff that a new grant would pay its funds a second
 * time. issuing_cancel never ends the bonus, even if the provider reports such a failure. */
#include "api/v1/launch/issuing.h"

#include <stdio.h>

#include "api/dialect/launch_setup.h"
#include "api/request/submit.h"
#include "api/v1/launch/callee.h"
#include "consensus/os/system_clock.h"
#include "statemachine/types/dialect/play.h"

constexpr int PAGES_MAX = 25;

void issuing_release(struct issuing *job)
{
    if (job->upstream != NULL) {
        upstream_leave(job->upstream);
    }
    endpoint_release(job->endpoint);
    offers_release(&job->offers);
    bytes_release(&job->row);
}

/* ---- The ledger ---- */

static int find_player(struct exchange *x, struct slice id, char player[static ID_MAX + 1])
{
    const struct query q = {QUERY_GRANT, .principal = slice_of(FREE_ROUNDS_OWNER), .id = id};
    struct ticket *held;
    struct answer a;

    if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        if (x->problem.verdict == VERDICT_UNKNOWN_GRANT) {
            problem_of_verdict(&x->problem, VERDICT_UNKNOWN_FREE_ROUNDS);
        }
        return -1;
    }
    struct cursor in = cursor_of(a.payload.base, a.payload.len);
    const struct grant grant = grant_take(&in);

    snprintf(player, ID_MAX + 1, "%.*s", (int)grant.player.len, grant.player.base);
    ticket_release(held);
    return 0;
}

int issuing_read(struct issuing *job, struct slice id, struct slice player)
{
    struct exchange *x = job->x;
    char found[ID_MAX + 1] = "";
    struct ticket *held;
    struct answer a;

    if (player.len == 0 && find_player(x, id, found) != 0) {
        return -1;
    }
    const struct query q = {QUERY_FREE_ROUNDS, .id = id,
                            .player = player.len > 0 ? player : slice_of(found)};

    if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    bytes_clear(&job->row);
    bytes_append(&job->row, a.payload.base, a.payload.len);
    ticket_release(held);
    struct cursor in = cursor_of(job->row.base, job->row.len);

    job->rounds = free_rounds_take(&in);
    return in.failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "The free rounds are malformed.")
                     : 0;
}

/* Commits a change of status, and reads the rounds again. Returns 1 if the change was applied, 0 if
 * another request has changed the rounds first, or -1. The command gets a new timeout, because the
 * provider may have used up the request's time. */
static int take_step(struct issuing *job, enum free_rounds_status status, bool is_proven,
                     uint32_t attempts, const char *note)
{
    const struct free_rounds_step step = {status, is_proven, attempts, slice_of(job->provider_id)};
    const struct free_rounds *f = &job->rounds;
    struct exchange *x = job->x;
    struct bytes payload = {0};

    free_rounds_step_append(&payload, &step);
    struct command c = {status == ROUNDS_CANCELLED ? COMMAND_FREE_ROUNDS_CANCEL
                                                   : COMMAND_FREE_ROUNDS_STEP,
                        .id = f->id, .player = f->player, .payload = slice_of_bytes(&payload),
                        .note = slice_of(note)};

    x->timeout_ms = x->api->deadline_ms;
    bool taken = commands_apply(x, &c) == 0;

    bytes_release(&payload);
    if (!taken && x->problem.verdict == VERDICT_STALE) {
        x->problem = (struct problem){0};
    } else if (!taken) {
        return -1;
    }
    return issuing_read(job, f->id, f->player) != 0 ? -1 : taken;
}

/* Records the cancellation. `proof` is for the audit event: "provider", "staff", or "unsent" for
 * rounds that are still pending. Unless the provider has proved the cancellation or the rounds are
 * issued, it has no effect if another attempt has begun since the rounds were read. */
static int record_cancel(struct issuing *job, const char *proof)
{
    const struct free_rounds *f = &job->rounds;
    const bool is_proven = strcmp(proof, "provider") == 0 || f->status == ROUNDS_ISSUED;
    struct slice id = note_valid(f->id) ? f->id : f->terms.reference;
    char note[NOTE_MAX + 1];

    snprintf(note, sizeof note, "id=%.*s proof=%s", (int)id.len, id.base, proof);
    return take_step(job, ROUNDS_CANCELLED, is_proven, f->attempts, note) < 0 ? -1 : 0;
}

/* Reads the rounds' bonus. It counts as used if play has changed its funds, has counted towards its
 * wagering, or has converted it. */
static int read_bonus(struct issuing *job, bool *is_active, bool *is_used)
{
    const struct query q = {QUERY_BONUSES, .player = job->rounds.player, .id = job->rounds.id};
    struct ticket *held;
    struct answer a;

    if (reads_ask(job->x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    struct cursor in = cursor_of(a.payload.base, a.payload.len);

    cursor_u64(&in);
    const struct bonus b = bonus_take(&in);

    *is_active = b.state == BONUS_ACTIVE;
    *is_used = in.failed || b.state == BONUS_CONVERTED || b.value_minor != b.amount_minor ||
               (b.required_minor > 0 && b.wagered_minor > 0);
    ticket_release(held);
    return 0;
}

/* Ends the bonus of rounds that will never win, so that the whole offer can be granted again. */
static int end_unused_bonus(struct issuing *job, bool *is_used)
{
    const struct free_rounds *f = &job->rounds;
    struct command c = {COMMAND_BONUS_END, .principal = f->granted_by, .player = f->player,
                        .original = f->id,
                        .reason = slice_of("the provider failed to issue its free rounds")};
    struct exchange *x = job->x;
    bool is_active;

    x->timeout_ms = x->api->deadline_ms;
    if (read_bonus(job, &is_active, is_used) != 0) {
        return -1;
    }
    if (!is_active || *is_used) {
        return 0;
    }
    if (commands_apply(x, &c) != 0 &&
        x->problem.verdict != VERDICT_INVALID_STATE) { /* the bonus has ended meanwhile */
        return -1;
    }
    /* a bet may have used the bonus just before its end */
    return read_bonus(job, &is_active, is_used);
}

/* Records what the provider has proved, if anything. */
static int record(struct issuing *job, enum finding finding)
{
    bool is_news =
        job->rounds.status != ROUNDS_ISSUED || !slice_is(job->rounds.provider_id, job->provider_id);

    if (finding == FOUND_CANCELLED || finding == FOUND_FAILED) {
        return record_cancel(job, "provider");
    }
    return finding >= FOUND_ISSUED && is_news && take_step(job, ROUNDS_ISSUED, true, 0, "") < 0 ? -1
                                                                                                : 0;
}

/* ---- The provider ---- */

int issuing_connect(struct issuing *job)
{
    struct exchange *x = job->x;

    if (job->upstream != NULL) {
        return 0;
    }
    if (callee_find(x, job->rounds.provider, &job->endpoint) != 0) {
        return -1;
    }
    const struct endpoint *e = job->endpoint;
    struct upstream *upstream = upstream_of(x->api->upstreams, e);

    job->issuer = e->dialect->launcher->issuer;
    job->timeout_ms = callee_timeout_ms(x, e);
    if (job->issuer == NULL) {
        return problem_set(&x->problem, PROBLEM_LAUNCH_UNAVAILABLE,
                           "Florin issues no free rounds at %s. Issue them yourself, and grant "
                           "their bonus with POST /v1/bonuses.",
                           e->dialect->name);
    }
    if (upstream_enter(upstream, e, UPSTREAM_ROUNDS, &x->problem) != 0) {
        return -1;
    }
    job->upstream = upstream;
    return 0;
}

void issuing_call(struct issuing *job, provider_request_fn *build, struct slice cursor,
                  struct provider_response *response)
{
    const struct rounds_order order = {&job->rounds, job->offer, job->end_ms, cursor};
    const struct upstream_request request = {job->endpoint, UPSTREAM_ROUNDS,
                                             .timeout_ms = job->timeout_ms, .build = build,
                                             .order = &order};

    if (upstream_send(job->upstream, &request, response, &job->fault) == 0) {
        fault_set(&job->fault, "its response is not what Florin expects");
    }
}

/* Whether the HTTP status shows that the request had no effect. A timeout (408, 499) or a conflict
 * (409) does not show that. */
static bool is_refusal(int status)
{
    return status / 100 == 4 && status != 408 && status != 409 && status != 499;
}

/* Makes a call, follows the provider's pages, and returns what the last response proves. */
static enum finding ask(struct issuing *job, const struct rounds_call *call)
{
    char cursor[ROUNDS_CURSOR_MAX + 1] = "";

    for (unsigned page = 0; page < PAGES_MAX; page++) {
        struct provider_response response = {0};
        uint64_t start_us = time_steady_us();

        issuing_call(job, call->request, slice_of(cursor), &response);
        struct rounds_reply reply = call->read(&job->rounds, response.status, response.tree.root);

        if (reply.cursor.len > ROUNDS_CURSOR_MAX) {
            reply = (struct rounds_reply){0};
        }
        if (reply.finding == FOUND_UNKNOWN && is_refusal(response.status)) {
            reply.finding = FOUND_REFUSED;
        }
        if (reply.finding >= FOUND_ISSUED && long_id_valid(reply.provider_id)) {
            snprintf(job->provider_id, sizeof job->provider_id, "%.*s", (int)reply.provider_id.len,
                     reply.provider_id.base);
        }
        snprintf(cursor, sizeof cursor, "%.*s", (int)reply.cursor.len,
                 reply.cursor.len > 0 ? reply.cursor.base : "");
        upstream_count(job->upstream, UPSTREAM_ROUNDS, reply.finding >= FOUND_ABSENT, start_us);
        response_release(&response);
        if (cursor[0] == '\0') {
            return reply.finding;
        }
    }
    fault_set(&job->fault, "the player's free rounds fill more than %d pages", PAGES_MAX);
    return FOUND_UNKNOWN;
}

static bool lacks_provider_id(const struct issuing *job)
{
    return job->issuer->finds_by_own_id && job->rounds.provider_id.len == 0;
}

static bool can_find(const struct issuing *job)
{
    return job->issuer->find.request != NULL && !lacks_provider_id(job);
}

/* ---- Issuing ---- */

static bool is_final(const struct issuing *job)
{
    return job->rounds.status >= ROUNDS_ISSUED;
}

static int failed(struct issuing *job)
{
    return problem_set(&job->x->problem, PROBLEM_PROVIDER_ERROR,
                       "The free rounds are %s: retry with the same id. The call to %s failed: %s.",
                       free_rounds_status_name(job->rounds.status), job->endpoint->name,
                       job->fault.text);
}

/* Cancels rounds that the provider has failed to issue, ends their bonus if it is unused, and
 * returns -1. A used bonus gets an error code of its own, because a new grant would give the player
 * its funds a second time. */
static int failed_for_good(struct issuing *job)
{
    struct problem *p = &job->x->problem;
    bool is_used = false;

    if ((job->rounds.terms.has_bonus && end_unused_bonus(job, &is_used) != 0) ||
        (job->rounds.status != ROUNDS_CANCELLED && record_cancel(job, "provider") != 0)) {
        return -1;
    }
    problem_of_verdict(p, is_used ? VERDICT_ALREADY_EXISTS : VERDICT_INVALID_STATE);
    p->title = "The provider failed to issue these free rounds.";
    p->advice = is_used ? "They are cancelled. The player has already used their bonus, so do not "
                          "grant its funds again."
                        : "They are cancelled, and any bonus of theirs has ended unused. Grant "
                          "them again under a new id.";
    return -1;
}

/* Makes the repeat of a grant fail as the first request did, if the provider failed to issue the
 * rounds. The rounds' row does not say why they were cancelled, so this asks the provider. */
static int check_cancelled(struct issuing *job)
{
    if (job->rounds.status != ROUNDS_CANCELLED || job->rounds.provider_id.len == 0) {
        return 0;
    }
    if (issuing_connect(job) != 0) { /* without the provider, report them as cancelled */
        job->x->problem = (struct problem){0};
        return 0;
    }
    return job->issuer->may_fail && ask(job, &job->issuer->find) == FOUND_FAILED
               ? failed_for_good(job)
               : 0;
}

/* The milliseconds for which the last attempt may still be on its way. */
static uint64_t busy_ms(const struct issuing *job)
{
    uint64_t timeout_ms = launch_number(&job->endpoint->settings.launch, LAUNCH_TIMEOUT_MS);
    uint64_t until_ms = job->rounds.changed_at_ms + 2 * timeout_ms + 1000, now_ms = time_now_ms();

    return until_ms > now_ms ? until_ms - now_ms : 0;
}

static int under_way(struct issuing *job)
{
    problem_set(&job->x->problem, PROBLEM_ROUNDS_UNCONFIRMED,
                "A request to %s may be under way. Retry with the same id.", job->endpoint->name);
    job->x->problem.retry_after_s = (unsigned)(busy_ms(job) / 1000 + 1);
    return -1;
}

static int unconfirmed(struct issuing *job)
{
    if (job->issuer->repetition != REPEAT_NEVER) {
        return under_way(job);
    }
    return problem_set(
        &job->x->problem, PROBLEM_ROUNDS_UNCONFIRMED,
        "%s does not list these free rounds, but may still issue them, so Florin does not ask "
        "twice. Retry later. If its back office lacks them too, cancel them with force.",
        job->endpoint->name);
}

static bool may_attempt(const struct issuing *job)
{
    enum repetition repetition = job->issuer->repetition;

    return job->rounds.status == ROUNDS_PENDING || repetition == REPEAT_FREELY ||
           (repetition == REPEAT_IF_ABSENT && busy_ms(job) == 0);
}

static int attempt(struct issuing *job)
{
    const bool is_alone = job->rounds.status == ROUNDS_PENDING;
    const uint32_t attempts = job->rounds.attempts;
    int taken = take_step(job, ROUNDS_UNCONFIRMED, false, attempts, "");

    if (taken < 0 && job->x->problem.verdict == VERDICT_INVALID_STATE) {
        job->x->problem.advice =
            "These free rounds have expired, or their bonus has ended. Cancel them.";
    }
    if (taken < 0 || is_final(job)) {
        return taken < 0 ? -1 : 0;
    }
    if (taken == 0) {
        problem_set(&job->x->problem, PROBLEM_ROUNDS_UNCONFIRMED,
                    "Another request is issuing these free rounds. Retry with the same id.");
        job->x->problem.retry_after_s = 1;
        return -1;
    }
    enum finding finding = ask(job, &job->issuer->issue);

    /* After a refusal the rounds are pending again, but only if this was the only open attempt. A
     * refusal says nothing about an earlier request, which may still take effect. */
    if (finding == FOUND_REFUSED && is_alone &&
        take_step(job, ROUNDS_PENDING, false, attempts + 1, "") < 0) {
        return -1;
    }
    if (finding == FOUND_FAILED) {
        return failed_for_good(job);
    }
    if (record(job, finding) != 0) {
        return -1;
    }
    return is_final(job) ? 0 : failed(job);
}

/* Even pending rounds are looked up first, because a restore may have lost the record of an
 * attempt. */
int issuing_finish(struct issuing *job)
{
    if (is_final(job)) {
        return check_cancelled(job);
    }
    if (issuing_connect(job) != 0) {
        return -1;
    }
    /* This is decided before the look-up. An answer of "absent" counts only if the last request had
     * already ended when the look-up began. */
    const bool is_free = may_attempt(job);
    enum finding finding = can_find(job) ? ask(job, &job->issuer->find) : FOUND_ABSENT;

    if (finding == FOUND_FAILED) {
        return failed_for_good(job);
    }
    if (finding >= FOUND_ISSUED) {
        return record(job, finding);
    }
    if (finding != FOUND_ABSENT) {
        return failed(job);
    }
    if (!is_free) {
        return unconfirmed(job);
    }
    return issuing_choose_offer(job) != 0 ? -1 : attempt(job);
}

/* ---- Cancelling ---- */

/* Looks the rounds up if that is possible, and asks the provider to cancel them. Records the
 * provider's last answer, and sets *finding to it. */
static int ask_to_cancel(struct issuing *job, enum finding *finding)
{
    *finding = FOUND_ABSENT;
    if (lacks_provider_id(job)) {
        return 0;
    }
    if (can_find(job)) {
        *finding = ask(job, &job->issuer->find);
        int rc = record(job, *finding);

        if (rc != 0 || *finding != FOUND_ISSUED) {
            return rc;
        }
    }
    *finding = ask(job, &job->issuer->cancel);
    return record(job, *finding);
}

static int cannot_cancel(struct issuing *job, enum finding finding)
{
    struct problem *p = &job->x->problem;

    if (finding == FOUND_ENDED) {
        problem_of_verdict(p, VERDICT_INVALID_STATE);
        p->advice = "The player has begun these free rounds, or they are over. What they won is "
                    "still paid.";
        return -1;
    }
    if (finding == FOUND_STALLED) {
        return problem_set(
            p, PROBLEM_PROVIDER_ERROR,
            "%s failed to start these free rounds, and will offer them to the player "
            "again. Retry the cancellation later.",
            job->endpoint->name);
    }
    if (finding != FOUND_ABSENT) {
        return callee_failed(job->x, job->endpoint, &job->fault);
    }
    if (job->rounds.status == ROUNDS_ISSUED) {
        return problem_set(p, PROBLEM_ROUNDS_UNCONFIRMED,
                           "Florin cannot find these free rounds at %s. Remove them in its back "
                           "office, and cancel them with force.",
                           job->endpoint->name);
    }
    return problem_set(
        p, PROBLEM_ROUNDS_UNCONFIRMED,
        "%s may still issue these free rounds. Retry them and cancel again. Or make sure in its "
        "back office that the player lacks them, and cancel them with force.",
        job->endpoint->name);
}

/* Whether issuing_connect failed because there is no provider to call. A failed read of the
 * provider's settings does not show that. */
static bool has_nobody_to_ask(const struct issuing *job)
{
    const struct problem *p = &job->x->problem;

    return strcmp(p->code, "launch_unavailable") == 0 || p->verdict == VERDICT_UNKNOWN_PROVIDER;
}

int issuing_cancel(struct issuing *job, bool forced)
{
    const struct free_rounds *f = &job->rounds;
    enum finding finding = FOUND_UNKNOWN;

    if (f->status == ROUNDS_CANCELLED) {
        return 0;
    }
    if (issuing_connect(job) != 0) {
        return forced && has_nobody_to_ask(job) ? record_cancel(job, "staff") : -1;
    }
    /* Staff cannot vouch for rounds whose request may still be on its way, because the provider's
     * back office does not show them yet. */
    if (forced && f->status == ROUNDS_UNCONFIRMED && busy_ms(job) > 0) {
        return under_way(job);
    }
    if (ask_to_cancel(job, &finding) != 0) {
        return -1;
    }
    const bool is_unsent =
        f->status == ROUNDS_PENDING && (finding == FOUND_ABSENT || finding == FOUND_REFUSED);
    const bool player_has_them = finding == FOUND_ENDED || finding == FOUND_STALLED;

    if (f->status != ROUNDS_CANCELLED && !player_has_them && (forced || is_unsent) &&
        record_cancel(job, forced ? "staff" : "unsent") != 0) {
        return -1;
    }
    return f->status == ROUNDS_CANCELLED ? 0 : cannot_cancel(job, finding);
}
