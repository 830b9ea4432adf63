/* Finds the game provider that a request is to call, and reports a failed call.
 *
 * Launches, game lists and free rounds all call a provider, and share these conditions. The
 * settings are read linearizably and not from the cache, so no new request calls a provider that
 * has just been disabled or given another URL. With shards, the settings may come from a shard's
 * copy of the catalogue, and a change then holds only once it has reached that shard
 * (api/shard/catalogue.h). A drill copy has the real credentials, and calls no provider, so that a
 * rehearsal cannot launch real games or issue real free rounds.
 *
 * A provider that cannot be called gives launch_unavailable with the reason, and an unknown one
 * gives unknown_provider. A request's default timeout is meant for the ledger, so only a timeout
 * that the client has set shortens a call. */
#include "api/v1/launch/callee.h"

#include "api/dialect/launch_setup.h"
#include "api/request/submit.h"

static int unavailable(struct exchange *x, struct slice name, const char *why)
{
    return problem_set(&x->problem, PROBLEM_LAUNCH_UNAVAILABLE, "%.*s %s", (int)name.len, name.base,
                       why);
}

static int explain_missing_launcher(struct exchange *x, struct slice name)
{
    const struct query q = {QUERY_PRINCIPAL, .name = name};
    struct ticket *held;
    struct answer a;
    int rc = reads_ask(x, TICKET_QUERY, &q, &held, &a);

    if (rc == 0) {
        ticket_release(held);
    } else if (x->problem.status != 404) {
        return -1;
    }
    if (rc != 0 || a.role != ROLE_PROVIDER) {
        problem_of_verdict(&x->problem, VERDICT_UNKNOWN_PROVIDER);
        return -1;
    }
    return unavailable(
        x, name,
        "has no dialect. Open a session with POST /v1/sessions and call the provider yourself.");
}

static const char *obstacle(const struct exchange *x, const struct endpoint *e)
{
    if (x->api->restoration.drill) {
        return "is not called: this cluster is a drill copy.";
    }
    if (e->access.disabled) {
        return "is disabled.";
    }
    return e->settings.launch.texts[LAUNCH_URL].len == 0
               ? "has no launch_url. An operator sets it with florinctl provider dialect."
               : NULL;
}

int callee_find(struct exchange *x, struct slice name, struct endpoint **endpoint)
{
    struct endpoint *e = NULL;

    if (endpoint_read(x, TICKET_QUERY, name, &e) < 0) {
        return -1;
    }
    if (e == NULL || e->dialect->launcher == NULL) {
        endpoint_release(e);
        return explain_missing_launcher(x, name);
    }
    const char *why = obstacle(x, e);

    if (why != NULL) {
        endpoint_release(e);
        return unavailable(x, name, why);
    }
    *endpoint = e;
    return 0;
}

unsigned callee_timeout_ms(const struct exchange *x, const struct endpoint *endpoint)
{
    unsigned ms = launch_number(&endpoint->settings.launch, LAUNCH_TIMEOUT_MS);

    return x->headers.timeout != NULL && x->timeout_ms < ms ? x->timeout_ms : ms;
}

int callee_failed(struct exchange *x, const struct endpoint *endpoint, const struct fault *fault)
{
    return problem_set(&x->problem, PROBLEM_PROVIDER_ERROR, "The call to %s failed: %s.",
                       endpoint->name, fault->text);
}
