/* Sends a provider's calls as the provider would, over libcurl's multi interface. The calls of one
 * provider_send are in flight together, so that a check can race copies of one transaction.
 *
 * No response, a 429 and a 5xx all leave the outcome unknown. Such a call is repeated under the
 * same id, so a correct wallet books it once. Each attempt is signed anew, so that a long wait does
 * not outlast the signature's time. A result that is still PROVIDER_UNKNOWN at the timeout may have
 * been booked. The timeout is checked between attempts, and also limits each attempt, so
 * provider_send can take about twice --timeout. */
#include "cluster-config/ctl/provider/client.h"

#include <assert.h>
#include <stdlib.h>
#include <time.h>

#include "cluster-config/ctl/provider/protocol.h"
#include "cluster-config/os/http.h"

enum { RESPONSE_BYTES_MAX = 1 << 20, CONNECT_MS = 2000, RETRY_PAUSE_MS = 100, POLL_MS = 1000 };

struct provider {
    const struct ctl *ctl;
    struct provider_config config;
    const struct protocol *protocol;
    struct signer signer;
    CURLM *multi; /* keeps connections open between calls */
    unsigned turn;
};

struct transfer {
    struct attempt attempt;
    struct provider_result *result;
    CURL *curl;
    struct curl_slist *addresses;
    CURLcode error;
};

static const struct protocol *protocol_named(const char *name)
{
    static const struct protocol *const all[] = {DIALECTS(PROTOCOL_ADDRESS) NULL};
    const struct protocol *const *at = all;

    while (*at != NULL && strcmp((*at)->name, name) != 0) {
        at++;
    }
    return *at;
}

const struct checklist *checklist_for(const char *dialect)
{
    const struct protocol *protocol = protocol_named(dialect);

    return protocol != NULL ? &protocol->checklist : NULL;
}

bool provider_signs_with_key(const char *dialect)
{
    const struct protocol *protocol = protocol_named(dialect);

    return protocol != NULL && protocol->scheme == SIGNER_RSA_SHA256;
}

struct provider *provider_open(const struct ctl *ctl, const struct provider_config *config,
                               struct fault *fault)
{
    struct provider *p = malloc(sizeof *p);

    if (p == NULL) {
        fault_set(fault, "out of memory");
        return NULL;
    }
    *p = (struct provider){.ctl = ctl,
                           .config = *config,
                           .protocol = protocol_named(config->dialect),
                           .multi = curl_multi_init()};
    if (p->multi == NULL) {
        fault_set(fault, "libcurl could not be set up");
    } else if (p->protocol == NULL) {
        fault_set(fault, "this florinctl does not know the dialect %s", config->dialect);
    } else if (p->protocol->needs_merchant_id && config->merchant_id == NULL) {
        fault_set(fault, "%s needs a merchant id", config->dialect);
    } else if (signer_open(&p->signer, p->protocol->scheme, config->credential, fault) == 0) {
        return p;
    }
    provider_close(p);
    return NULL;
}

void provider_close(struct provider *p)
{
    if (p != NULL) {
        signer_close(&p->signer);
        curl_multi_cleanup(p->multi);
        free(p);
    }
}

static void encode(struct provider *p, const struct provider_call *call, struct attempt *a)
{
    *a = (struct attempt){.call = call,
                          .signer = &p->signer,
                          .merchant_id = p->config.merchant_id,
                          .nonce = provider_uuid()};
    snprintf(a->timestamp.text, sizeof a->timestamp.text, "%lld",
             (long long)time(NULL) - call->age_s);
    if (p->config.url[0] == '/') {
        protocol_append(&a->url, p->ctl->endpoints[p->turn++ % p->ctl->n_endpoints]);
    }
    protocol_append(&a->url, p->config.url);
    while (a->url.len > 0 && a->url.base[a->url.len - 1] == '/') {
        a->url.len--;
    }
    protocol_add_header(a, "Content-Type", p->protocol->content_type);
    p->protocol->encode(a);
    bytes_append_u8(&a->url, '\0');
    bytes_append_u8(&a->body, '\0');
}

static size_t receive(char *data, size_t size, size_t n, void *context)
{
    struct bytes *response = context;

    if (size * n > RESPONSE_BYTES_MAX - response->len) {
        return 0;
    }
    bytes_append(response, data, size * n);
    return size * n;
}

/* A transfer that cannot start keeps the error CURLE_FAILED_INIT. */
static void start(struct provider *p, const struct provider_call *call, struct transfer *t)
{
    struct attempt *a = &t->attempt;
    CURL *c = curl_easy_init();

    t->curl = c;
    t->error = CURLE_FAILED_INIT;
    encode(p, call, a);
    if (!ctl_http_resolve(p->ctl, (const char *)a->url.base, &t->addresses, &(struct fault){""})) {
        t->error = CURLE_COULDNT_RESOLVE_HOST;
        return;
    }
    if (c != NULL && http_prepare(c, (const char *)a->url.base, p->ctl->options.ca) &&
        curl_easy_setopt(c, CURLOPT_RESOLVE, t->addresses) == CURLE_OK &&
        curl_easy_setopt(c, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS) == CURLE_OK &&
        curl_easy_setopt(c, CURLOPT_TIMEOUT_MS, (long)p->ctl->options.timeout_ms) == CURLE_OK &&
        curl_easy_setopt(c, CURLOPT_HTTPHEADER, a->headers) == CURLE_OK &&
        (a->body.base[0] == '\0' ||
         curl_easy_setopt(c, CURLOPT_POSTFIELDS, a->body.base) == CURLE_OK) &&
        curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, receive) == CURLE_OK &&
        curl_easy_setopt(c, CURLOPT_WRITEDATA, &a->response) == CURLE_OK) {
        curl_multi_add_handle(p->multi, c);
    }
}

static void wait_for_all(CURLM *multi, struct transfer *transfers, size_t n)
{
    const CURLMsg *done;
    int left = 0;

    while (curl_multi_perform(multi, &left) == CURLM_OK && left > 0) {
        curl_multi_poll(multi, NULL, 0, POLL_MS, NULL);
    }
    while ((done = curl_multi_info_read(multi, &left)) != NULL) {
        for (size_t i = 0; i < n; i++) {
            if (transfers[i].curl == done->easy_handle) {
                transfers[i].error = done->data.result;
            }
        }
    }
}

static void finish(struct provider *p, struct transfer *t)
{
    struct attempt *a = &t->attempt;
    struct provider_result *r = t->result;

    *r = (struct provider_result){.outcome = PROVIDER_UNKNOWN};
    curl_easy_getinfo(t->curl, CURLINFO_RESPONSE_CODE, &a->status);
    if (t->error == CURLE_WRITE_ERROR) {
        r->outcome = protocol_expected(a, r, "at most 1 MiB");
    } else if (t->error != CURLE_OK) {
        snprintf(r->detail, sizeof r->detail, "%s", curl_easy_strerror(t->error));
    } else if (a->status == 429 || a->status >= 500) {
        snprintf(r->code, sizeof r->code, "HTTP %ld", a->status);
    } else {
        bytes_append_u8(&a->response, '\0');
        a->json = json_loads((const char *)a->response.base, JSON_REJECT_DUPLICATES, NULL);
        r->outcome = p->protocol->decode(a, r);
    }
    curl_multi_remove_handle(p->multi, t->curl);
    curl_easy_cleanup(t->curl);
    curl_slist_free_all(a->headers);
    curl_slist_free_all(t->addresses);
    json_decref(a->json);
    bytes_release(&a->url);
    bytes_release(&a->body);
    bytes_release(&a->response);
}

/* Whether the call must be sent again. With `no_retry`, a retryable error counts as the result, but
 * a call that got no response is still repeated. */
static bool is_pending(const struct provider_call *call, const struct provider_result *r)
{
    return r->outcome == PROVIDER_UNKNOWN && !(call->no_retry && r->code[0] != '\0');
}

void provider_send(struct provider *p, const struct provider_call *calls, size_t n,
                   struct provider_result *results)
{
    uint64_t deadline_ms = ctl_now_ms() + p->ctl->options.timeout_ms;

    assert(n <= PROVIDER_CALLS_MAX);
    memset(results, 0, n * sizeof *results);
    for (;;) {
        struct transfer transfers[PROVIDER_CALLS_MAX];
        unsigned first_turn = p->turn;
        size_t started = 0;
        bool pending = false;

        for (size_t i = 0; i < n; i++) {
            if (is_pending(&calls[i], &results[i])) {
                transfers[started].result = &results[i];
                start(p, &calls[i], &transfers[started++]);
            }
        }
        p->turn = first_turn + 1; /* so that a retry goes to another endpoint */
        wait_for_all(p->multi, transfers, started);
        for (size_t i = 0; i < started; i++) {
            finish(p, &transfers[i]);
            pending = pending || is_pending(transfers[i].attempt.call, transfers[i].result);
        }
        if (!pending || ctl_now_ms() >= deadline_ms) {
            return;
        }
        ctl_pause_ms(RETRY_PAUSE_MS);
    }
}
