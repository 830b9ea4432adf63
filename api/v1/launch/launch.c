/* POST /v1/launches: opens a session, and asks the provider for the game's URL.
 *
 * The session is committed first, because the provider may call the wallet before it answers. If
 * the provider's call fails, the session is closed again. A demo needs no session. Whoever has a
 * game's URL can play as the player, so the URL is put only into the response, and is never stored
 * or logged. */
#include "api/request/submit.h"
#include "api/v1/handlers.h"
#include "api/v1/launch/callee.h"
#include "api/v1/launch/handlers.h"
#include "api/v1/launch/request.h"
#include "api/v1/render.h"
#include "consensus/os/system_clock.h"

/* Only a few requests with large bodies are served at a time. This limit keeps a request that waits
 * for a hung provider from being one of them. */
constexpr int BODY_MAX = 16 << 10;

struct attempt {
    struct exchange *x;
    struct launch_request *request;
    const struct endpoint *endpoint;
    struct upstream *upstream;
};

/* Writes the member `url`. */
static int call_provider(const struct attempt *a)
{
    const struct endpoint *e = a->endpoint;
    const struct upstream_request request = {e, UPSTREAM_LAUNCH, &a->request->launch,
                                             .timeout_ms = callee_timeout_ms(a->x, e)};
    struct provider_response response = {0};
    uint64_t start_us = time_steady_us();
    struct bytes url = {0};
    struct fault fault;
    bool ok = upstream_send(a->upstream, &request, &response, &fault) == 0 &&
              response_game_url(e->dialect->launcher, &response,
                                e->settings.launch.texts[LAUNCH_URL], &url, &fault) == 0;

    upstream_count(a->upstream, UPSTREAM_LAUNCH, ok, start_us);
    writer_put_given(&a->x->w, "url", slice_of_bytes(&url));
    response_release(&response);
    bytes_release(&url);
    return ok ? 0 : callee_failed(a->x, e, &fault);
}

/* Closes the session of a failed launch, and keeps the launch's problem. The command gets a new
 * timeout, because the provider may have used up the request's time. */
static void close_session(struct exchange *x, const char *session)
{
    struct problem of_launch = x->problem;
    struct command c = {COMMAND_SESSION_CLOSE, .name = slice_of(session)};

    x->timeout_ms = x->api->deadline_ms;
    if (routing_follow_token(x, c.name) == 0 && commands_apply(x, &c) == 0) {
        x->problem = of_launch;
        return;
    }
    problem_set(&x->problem, PROBLEM_PROVIDER_ERROR,
                "Its session may still be open: repeat DELETE /v1/sessions/%s. %s", session,
                of_launch.detail);
}

static int launch_real(const struct attempt *a)
{
    struct exchange *x = a->x;
    struct launch_request *r = a->request;
    struct outcome outcome;
    struct ticket *held;

    if (session_open(x, &r->session, &r->token, &held, &outcome) != 0) {
        return -1;
    }
    writer_key(&x->w, "session");
    writer_open_map(&x->w);
    render_session(&x->w, &outcome.session);
    writer_close_map(&x->w);
    ticket_release(held);
    r->launch.player = r->session.player;
    r->launch.token = slice_of(r->token.text);
    if (call_provider(a) != 0) {
        close_session(x, r->token.session);
        return -1;
    }
    return 0;
}

/* A demo that names a player is refused while that player is barred from play. No money depends on
 * this check, so a read outside the ledger's rules is enough. */
static int check_demo_player(struct exchange *x, struct slice player)
{
    const struct query q = {QUERY_PLAYER, .player = player};
    struct ticket *held;
    struct answer a;

    if (player.len == 0) {
        return 0;
    }
    if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    ticket_release(held);
    if (a.status == PLAYER_ACTIVE) {
        return 0;
    }
    problem_of_verdict(&x->problem,
                       a.status == PLAYER_CLOSED ? VERDICT_PLAYER_CLOSED : VERDICT_PLAYER_BLOCKED);
    return -1;
}

static int launch_demo(const struct attempt *a)
{
    return check_demo_player(a->x, a->request->session.player) != 0 ? -1 : call_provider(a);
}

static int launch(struct exchange *x, struct launch_request *request, const struct endpoint *e)
{
    const struct attempt a = {x, request, e, upstream_of(x->api->upstreams, e)};

    if (upstream_enter(a.upstream, e, UPSTREAM_LAUNCH, &x->problem) != 0) {
        return -1;
    }
    x->status = 201;
    writer_open_map(&x->w);
    int rc = request->launch.demo ? launch_demo(&a) : launch_real(&a);

    writer_close_map(&x->w);
    upstream_leave(a.upstream);
    return rc;
}

int handle_launch(struct exchange *x)
{
    struct launch_request request;
    struct endpoint *e;

    if (exchange_check_size(x, x->body.len, BODY_MAX) != 0 ||
        launch_request_read(x->tree.root, &request, &x->problem) != 0 ||
        callee_find(x, request.session.principal, &e) != 0) {
        return -1;
    }
    int rc =
        launch_request_check(&request, e->dialect, &x->problem) != 0 ? -1 : launch(x, &request, e);

    endpoint_release(e);
    return rc;
}
