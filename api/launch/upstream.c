/* Sends this node's requests to one game provider; upstream.h has the contract.
 *
 * upstream_send repeats a request only after the provider has refused its credentials, which shows
 * that the request had no effect. The repeat has a newer access token or, during a rotation, the
 * wallet's previous secret. A timeout or a lost response is never retried here, and a request that
 * issues free rounds uses a new connection, so that libcurl cannot resend it either. libcurl may
 * resend other requests if a reused connection breaks. Unless the provider has clearly refused a
 * request, it may have acted on it: also after a timeout, a 5xx or an unreadable response.
 *
 * An access token is used only with the URL and credentials that obtained it. Each kind of call has
 * a limit on the size of its response, from 64 KiB for a launch to 32 MiB for a page of games. */
#include "api/launch/upstream.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "api/dialect/launch_setup.h"
#include "api/http/outbound.h"
#include "api/metrics/series.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/alloc.h"

enum { IDLE_MAX = 4, GRACE_US = 1000000, LOGIN_VALUES_MAX = 4096 };
enum result { OK, FAILED, LIMITED, RESULTS };

static const struct {
    const char *name;
    size_t bytes_max;
    unsigned values_max; /* parsed JSON values, which take 40 bytes each */
} calls[UPSTREAM_CALLS] = {
    [UPSTREAM_LAUNCH] = {"launch", 64 << 10, 4096},
    [UPSTREAM_GAMES] = {"games", 32 << 20, 2000000},
    [UPSTREAM_TABLES] = {"tables", 256 << 10, 32768},
    [UPSTREAM_ROUNDS] = {"free_rounds", 1 << 20, ROUNDS_VALUES_MAX},
};

struct access_token {
    char text[ACCESS_TOKEN_MAX + 1];               /* empty: there is none */
    uint8_t account[crypto_generichash_BYTES_MIN]; /* see hash_account */
};

/* One HTTP request of a call. */
struct attempt {
    const struct upstream_request *request;
    provider_request_fn *build;
    const struct dialect_key *key;
    const char *access_token; /* may be NULL */
    uint64_t deadline_us;
};

struct upstream {
    struct upstreams *all;
    struct upstream *next;
    char name[SHORT_ID_MAX + 1];

    /* Guarded by all->lock. */
    unsigned slots_taken, n_idle;
    struct outbound_client *idle[IDLE_MAX];
    uint64_t counts[UPSTREAM_CALLS][RESULTS], took_us[UPSTREAM_CALLS];
    struct access_token token;
};

struct upstreams {
    const struct keyring *keyring;
    const char *ca_file;
    struct resolver *resolver;
    atomic_bool stopping;
    pthread_mutex_t lock; /* guards what follows */
    unsigned slots, slots_free;
    uint64_t abort_at_us;   /* not 0: the node is winding down */
    struct upstream *first; /* one for each provider that has been called */
};

struct upstreams *upstreams_new(unsigned slots, const struct keyring *keyring, const char *ca_file,
                                struct resolver *resolver)
{
    struct upstreams *upstreams = xcalloc(1, sizeof *upstreams);

    upstreams->keyring = keyring;
    upstreams->ca_file = ca_file;
    upstreams->resolver = resolver;
    upstreams->slots = upstreams->slots_free = slots;
    pthread_mutex_init(&upstreams->lock, NULL);
    return upstreams;
}

void upstreams_stop(struct upstreams *upstreams)
{
    atomic_store(&upstreams->stopping, true);
}

bool upstreams_wind_down(struct upstreams *upstreams)
{
    pthread_mutex_lock(&upstreams->lock);
    if (upstreams->abort_at_us == 0) {
        upstreams->abort_at_us = time_steady_us() + GRACE_US;
    } else if (time_steady_us() >= upstreams->abort_at_us) {
        upstreams_stop(upstreams);
    }
    bool idle = upstreams->slots_free == upstreams->slots;

    pthread_mutex_unlock(&upstreams->lock);
    return idle;
}

void upstreams_free(struct upstreams *upstreams)
{
    while (upstreams->first != NULL) {
        struct upstream *upstream = upstreams->first;

        upstreams->first = upstream->next;
        while (upstream->n_idle > 0) {
            outbound_client_free(upstream->idle[--upstream->n_idle]);
        }
        sodium_memzero(&upstream->token, sizeof upstream->token);
        free(upstream);
    }
    pthread_mutex_destroy(&upstreams->lock);
    free(upstreams);
}

struct upstream *upstream_of(struct upstreams *upstreams, const struct endpoint *endpoint)
{
    struct upstream *upstream;

    pthread_mutex_lock(&upstreams->lock);
    upstream = upstreams->first;
    while (upstream != NULL && strcmp(upstream->name, endpoint->name) != 0) {
        upstream = upstream->next;
    }
    if (upstream == NULL) {
        upstream = xmalloc(sizeof *upstream);
        *upstream = (struct upstream){upstreams, .next = upstreams->first};
        memcpy(upstream->name, endpoint->name, sizeof upstream->name);
        upstreams->first = upstream;
    }
    pthread_mutex_unlock(&upstreams->lock);
    return upstream;
}

int upstream_enter(struct upstream *upstream, const struct endpoint *endpoint,
                   enum upstream_call call, struct problem *problem)
{
    uint32_t own_max = launch_number(&endpoint->settings.launch, LAUNCH_CONCURRENCY);
    struct upstreams *all = upstream->all;
    int rc = 0;

    pthread_mutex_lock(&all->lock);
    unsigned taken = upstream->slots_taken;

    if (all->abort_at_us != 0) {
        rc = problem_set(problem, PROBLEM_UNAVAILABLE,
                         "This node is stopping. Retry on another node.");
    } else if (taken >= own_max || taken >= all->slots_free) {
        rc = problem_set(
            problem, PROBLEM_PROVIDER_ERROR,
            "%s was not called: %u earlier calls are waiting for it, the most that %s allows.",
            upstream->name, taken, taken < own_max ? "http_threads" : "launch_concurrency");
        problem->retry_after_s = 1;
        upstream->counts[call][LIMITED]++;
    } else {
        upstream->slots_taken++;
        all->slots_free--;
    }
    pthread_mutex_unlock(&all->lock);
    return rc;
}

bool upstream_enter_if_quiet(struct upstream *upstream, const struct endpoint *endpoint)
{
    uint32_t own_max = launch_number(&endpoint->settings.launch, LAUNCH_CONCURRENCY);
    struct upstreams *all = upstream->all;

    pthread_mutex_lock(&all->lock);
    bool quiet = 4 * upstream->slots_taken + 1 < MIN(own_max, all->slots_free);

    upstream->slots_taken += quiet;
    all->slots_free -= quiet;
    pthread_mutex_unlock(&all->lock);
    return quiet;
}

void upstream_leave(struct upstream *upstream)
{
    pthread_mutex_lock(&upstream->all->lock);
    upstream->slots_taken--;
    upstream->all->slots_free++;
    pthread_mutex_unlock(&upstream->all->lock);
}

/* Reuses an idle client if there is one. A new client costs a TLS handshake, and loading the
 * system's certificates costs even more. */
static struct outbound_client *take_client(struct upstream *upstream)
{
    pthread_mutex_lock(&upstream->all->lock);
    struct outbound_client *client =
        upstream->n_idle > 0 ? upstream->idle[--upstream->n_idle] : NULL;

    pthread_mutex_unlock(&upstream->all->lock);
    return client != NULL ? client : outbound_client_new();
}

static void return_client(struct upstream *upstream, struct outbound_client *client)
{
    pthread_mutex_lock(&upstream->all->lock);
    if (upstream->n_idle < IDLE_MAX) {
        upstream->idle[upstream->n_idle++] = client;
        client = NULL;
    }
    pthread_mutex_unlock(&upstream->all->lock);
    outbound_client_free(client);
}

/* `plain` must be all zero, so that the secret ends in NUL. It stays empty if no secret is
 * stored. */
static bool decrypt(const struct upstreams *all, struct slice stored,
                    char plain[static DIALECT_KEY_MAX])
{
    return stored.len == 0 ||
           secret_decrypt(all->keyring, stored, plain, DIALECT_KEY_MAX - 1, NULL) >= 0;
}

/* Completes *r, whose `key` is set and all else zero. False if a credential cannot be decrypted. */
static bool build(const struct upstreams *all, const struct attempt *a, struct provider_request *r)
{
    const struct upstream_request *request = a->request;
    const struct launcher *launcher = request->endpoint->dialect->launcher;
    const struct slice *texts = request->endpoint->settings.launch.texts;
    uint8_t random[sizeof r->nonce / 2];

    if (!decrypt(all, texts[LAUNCH_SECRET], r->secret) ||
        !decrypt(all, texts[LAUNCH_LIST_SECRET], r->list_secret) ||
        (launcher->signs_with_wallet_key && r->key == NULL)) {
        return false;
    }
    r->launch = request->launch;
    r->order = request->order;
    r->page = request->page;
    r->cursor = request->cursor;
    r->merchant_id = request->endpoint->settings.merchant_id;
    snprintf(r->id, sizeof r->id, "%.*s", (int)texts[LAUNCH_ID].len, texts[LAUNCH_ID].base);
    randombytes_buf(random, sizeof random);
    sodium_bin2hex(r->nonce, sizeof r->nonce, random, sizeof random);
    bytes_append(&r->url, texts[LAUNCH_URL].base, texts[LAUNCH_URL].len);
    writer_init(&r->w, &r->body, FORM_JSON);
    provider_request_header(r, "Accept", slice_of("application/json"));
    if (a->access_token != NULL) {
        char bearer[sizeof "Bearer " + ACCESS_TOKEN_MAX];

        snprintf(bearer, sizeof bearer, "Bearer %s", a->access_token);
        provider_request_header(r, "Authorization", slice_of(bearer));
    }
    a->build(r);
    bytes_append_u8(&r->url, '\0');
    return true;
}

static int attempt(struct upstream *upstream, const struct attempt *a,
                   struct provider_response *response, struct fault *fault)
{
    const struct upstream_request *request = a->request;
    struct slice proxy_setting = request->endpoint->settings.launch.texts[LAUNCH_PROXY];
    struct provider_request r = {.key = a->key};
    char proxy[DIALECT_KEY_MAX + 1];
    int status;

    snprintf(proxy, sizeof proxy, "%.*s", (int)proxy_setting.len, proxy_setting.base);
    if (build(upstream->all, a, &r)) {
        const struct outbound_request outbound = {
            .url = (const char *)r.url.base,
            .proxy = proxy,
            .resolver = upstream->all->resolver,
            .ca_file = upstream->all->ca_file,
            .user = r.password != NULL ? r.id : NULL,
            .password = r.password,
            .headers = slice_of_bytes(&r.headers),
            .body = slice_of_bytes(&r.body),
            .deadline_us = a->deadline_us,
            .response_max = calls[request->call].bytes_max,
            .cancel = &upstream->all->stopping,
            .deletes = r.deletes,
            .at_most_once = r.order != NULL && r.body.len > 0,
        };
        struct outbound_client *client = take_client(upstream);

        status = outbound_send(client, &outbound, &response->body, fault);
        return_client(upstream, client);
        sodium_memzero(r.url.base, r.url.len);
    } else {
        status = fault_set(fault, "this node cannot decrypt the credentials; see florinctl "
                                  "secret-box status");
    }
    bytes_release(&r.url);
    bytes_release(&r.body);
    bytes_release(&r.headers);
    sodium_memzero(&r, sizeof r);
    response->status = status < 0 ? 0 : status;
    return status < 0 ? -1 : 0;
}

/* During a rotation the provider may not have switched to the new secret yet. */
static bool may_want_previous_key(const struct endpoint *e, int status)
{
    return (status == 401 || status == 403) && e->dialect->launcher->signs_with_wallet_key &&
           e->previous_key != NULL && e->settings.previous_until_ms > time_now_ms();
}

static int send_signed(struct upstream *upstream, struct attempt a,
                       struct provider_response *response, struct fault *fault)
{
    const struct endpoint *e = a.request->endpoint;
    int rc = attempt(upstream, &a, response, fault);

    if (may_want_previous_key(e, response->status)) {
        response_release(response);
        a.key = e->previous_key;
        rc = attempt(upstream, &a, response, fault);
    }
    return rc;
}

/* Sets token->account to a hash of the provider's URL and credentials. A cached token is used only
 * under the same hash, so it never goes to another address, or outlives its credentials. */
static void hash_account(const struct endpoint *e, struct access_token *token)
{
    static const enum launch_text parts[] = {LAUNCH_URL, LAUNCH_ID, LAUNCH_SECRET};
    struct bytes all = {0};

    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        struct slice text = e->settings.launch.texts[parts[i]];

        bytes_append(&all, text.base, text.len);
        bytes_append_u8(&all, '\0');
    }
    crypto_generichash(token->account, sizeof token->account, all.base, all.len, NULL, 0);
    bytes_release(&all);
}

/* Replaces *token with the upstream's cached token, if that is a different token for the same
 * account. Another thread may have logged in meanwhile. */
static bool take_newer_token(struct upstream *upstream, struct access_token *token)
{
    pthread_mutex_lock(&upstream->all->lock);
    bool found = memcmp(upstream->token.account, token->account, sizeof token->account) == 0 &&
                 strcmp(upstream->token.text, token->text) != 0;

    if (found) {
        *token = upstream->token;
    }
    pthread_mutex_unlock(&upstream->all->lock);
    return found;
}

/* Gets a new access token, and caches it. After a failure, *response is the response to the
 * login. */
static int log_in(struct upstream *upstream, struct attempt a, struct access_token *token,
                  struct provider_response *response, struct fault *fault)
{
    const struct launcher *launcher = a.request->endpoint->dialect->launcher;
    struct fault cause;

    a.build = launcher->log_in;
    a.access_token = NULL;
    if (attempt(upstream, &a, response, &cause) != 0 ||
        response_parse(launcher, response, LOGIN_VALUES_MAX, &cause) != 0 ||
        response_access_token(launcher, response, token->text, &cause) != 0) {
        return fault_set(fault, "at the login, %s", cause.text);
    }
    response_release(response);
    pthread_mutex_lock(&upstream->all->lock);
    upstream->token = *token;
    pthread_mutex_unlock(&upstream->all->lock);
    return 0;
}

/* Tries the cached token, and logs in if there is none or the provider answers 401. A request that
 * got 401 had no effect, so even a request that issues free rounds may be repeated. */
static int send_with_token(struct upstream *upstream, struct attempt a,
                           struct provider_response *response, struct fault *fault)
{
    struct access_token token = {.text = ""};

    hash_account(a.request->endpoint, &token);
    a.access_token = token.text;
    while (take_newer_token(upstream, &token)) {
        int rc = attempt(upstream, &a, response, fault);

        if (response->status != 401) {
            return rc;
        }
        response_release(response);
    }
    return log_in(upstream, a, &token, response, fault) != 0
               ? -1
               : attempt(upstream, &a, response, fault);
}

int upstream_send(struct upstream *upstream, const struct upstream_request *request,
                  struct provider_response *response, struct fault *fault)
{
    const struct endpoint *e = request->endpoint;
    const struct launcher *launcher = e->dialect->launcher;
    provider_request_fn *const builders[UPSTREAM_CALLS] = {launcher->launch, launcher->list,
                                                           launcher->tables, request->build};
    const struct attempt a = {request, builders[request->call], e->key,
                              .deadline_us =
                                  time_steady_us() + UINT64_C(1000) * request->timeout_ms};
    int rc = launcher->log_in != NULL ? send_with_token(upstream, a, response, fault)
                                      : send_signed(upstream, a, response, fault);

    return rc != 0 ? -1
                   : response_parse(launcher, response, calls[request->call].values_max, fault);
}

void upstream_count(struct upstream *upstream, enum upstream_call call, bool ok, uint64_t start_us)
{
    pthread_mutex_lock(&upstream->all->lock);
    upstream->counts[call][ok ? OK : FAILED]++;
    upstream->took_us[call] += time_steady_us() - start_us;
    pthread_mutex_unlock(&upstream->all->lock);
}

void upstreams_write_metrics(struct upstreams *upstreams, struct bytes *out)
{
    static const char *const results[RESULTS] = {"ok", "failed", "limited"};

    pthread_mutex_lock(&upstreams->lock);
    series_header(
        out, "florin_provider_calls_total", "counter",
        "Calls to each game provider. Limited ones were not made: too many were waiting.");
    for (const struct upstream *u = upstreams->first; u != NULL; u = u->next) {
        for (int i = 0; i < UPSTREAM_CALLS * RESULTS; i++) {
            series_line(
                out, "florin_provider_calls_total{provider=\"%s\",call=\"%s\",result=\"%s\"} %llu",
                u->name, calls[i / RESULTS].name, results[i % RESULTS],
                (unsigned long long)u->counts[i / RESULTS][i % RESULTS]);
        }
    }
    series_header(out, "florin_provider_call_seconds_total", "counter",
                  "Time spent in calls to each game provider.");
    for (const struct upstream *u = upstreams->first; u != NULL; u = u->next) {
        for (int i = 0; i < UPSTREAM_CALLS; i++) {
            series_line(out, "florin_provider_call_seconds_total{provider=\"%s\",call=\"%s\"} %.3f",
                        u->name, calls[i].name, (double)u->took_us[i] / 1e6);
        }
    }
    series_header(out, "florin_provider_calls_waiting", "gauge",
                  "Requests that are waiting for each game provider.");
    for (const struct upstream *u = upstreams->first; u != NULL; u = u->next) {
        series_line(out, "florin_provider_calls_waiting{provider=\"%s\"} %u", u->name,
                    u->slots_taken);
    }
    pthread_mutex_unlock(&upstreams->lock);
}
