/* Delivers events as POST requests, one at a time so that the receiver gets them in order. Each is
 * signed in the header `webhook-signature`, as Standard Webhooks specifies. Only a 2xx status
 * acknowledges an event, and a 410 says that the receiver is gone. No redirect is followed. */
#include <sodium.h>
#include <stdlib.h>
#include <time.h>

#include "cluster-config/config/secret.h"
#include "cluster-config/ctl/client/client.h"
#include "cluster-config/publisher/sink.h"
#include "cluster-config/publisher/webhook_secret.h"
#include "cluster-config/os/http.h"
#include "statemachine/base/alloc.h"

enum { PAGE_EVENTS = 100, LINE_MAX_BYTES = 128, RETRY_AFTER_MAX_S = 86400 };

struct webhook {
    struct sink sink;
    CURL *curl;
    const struct ctl *ctl;
    struct webhook_keys keys;
    struct bytes signatures;
    bool has_failed; /* the last delivery has */
};

static size_t discard(const char *data, size_t size, size_t n, void *context)
{
    (void)data;
    (void)context;
    return size * n;
}

static void add_header(struct curl_slist **headers, const char *line)
{
    *headers = xcheck(curl_slist_append(*headers, line));
}

static struct curl_slist *make_headers(struct webhook *h, const struct page_event *event)
{
    const long long now_s = time(NULL);
    struct curl_slist *headers = NULL;
    char line[LINE_MAX_BYTES];

    add_header(&headers, "Content-Type: application/json");
    add_header(&headers, "User-Agent: florinctl");
    add_header(&headers, "Expect:");
    snprintf(line, sizeof line, "webhook-id: %s", event->id);
    add_header(&headers, line);
    snprintf(line, sizeof line, "webhook-timestamp: %lld", now_s);
    add_header(&headers, line);
    snprintf(line, sizeof line, "%s.%lld.", event->id, now_s);
    bytes_clear(&h->signatures);
    bytes_append(&h->signatures, "webhook-signature:", strlen("webhook-signature:"));
    webhook_sign(&h->keys, slice_of(line), event->json, &h->signatures);
    bytes_append_u8(&h->signatures, '\0');
    add_header(&headers, (const char *)h->signatures.base);
    return headers;
}

static bool post(struct webhook *h, const struct page_event *event, struct sink_failure *failure)
{
    curl_off_t retry_after_s = 0;
    struct curl_slist *addresses;
    long status = 0;

    if (!ctl_http_resolve(h->ctl, ctl_option(h->ctl, "webhook"), &addresses, &failure->fault)) {
        return false;
    }
    struct curl_slist *headers = make_headers(h, event);

    curl_easy_setopt(h->curl, CURLOPT_RESOLVE, addresses);
    curl_easy_setopt(h->curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(h->curl, CURLOPT_POSTFIELDSIZE, (long)event->json.len);
    curl_easy_setopt(h->curl, CURLOPT_POSTFIELDS, event->json.base);
    CURLcode rc = curl_easy_perform(h->curl);

    curl_easy_setopt(h->curl, CURLOPT_HTTPHEADER, NULL);
    curl_easy_setopt(h->curl, CURLOPT_RESOLVE, NULL);
    curl_slist_free_all(headers);
    curl_slist_free_all(addresses);
    if (rc != CURLE_OK) {
        fault_set(&failure->fault, "%s%s", curl_easy_strerror(rc),
                  rc == CURLE_PEER_FAILED_VERIFICATION ? "; --receiver-ca names its authority"
                                                       : "");
        return false;
    }
    curl_easy_getinfo(h->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(h->curl, CURLINFO_RETRY_AFTER, &retry_after_s);
    if (retry_after_s > 0) {
        failure->retry_after_ms =
            1000 *
            (uint64_t)(retry_after_s < RETRY_AFTER_MAX_S ? retry_after_s : RETRY_AFTER_MAX_S);
    }
    failure->gone = status == 410;
    fault_set(&failure->fault, "the receiver answered %ld%s", status,
              status / 100 == 3 ? "; redirects are not followed, so give --webhook the final URL"
                                : "");
    return status / 100 == 2;
}

/* A failure leaves the last keys in place. */
static bool read_keys(struct webhook *h, struct fault *fault)
{
    const char *path = ctl_option(h->ctl, "secret-file");
    uint8_t text[SECRET_FILE_MAX];
    ssize_t len = config_read_private(path, text, fault);
    struct webhook_keys keys = {0};
    bool valid = len >= 0 && webhook_keys_parse((struct slice){(char *)text, (size_t)len}, &keys);

    if (valid) {
        h->keys = keys;
    }
    sodium_memzero(&keys, sizeof keys);
    sodium_memzero(text, sizeof text);
    if (len >= 0 && !valid) {
        fault_set(fault,
                  "%s: expected one or two lines, each whsec_ and 24 to 64 bytes in base64; make "
                  "one with: echo whsec_$(openssl rand -base64 32)",
                  path);
    }
    return valid;
}

/* Reads the secret again after a failure, because the receiver may have a new one. */
static bool deliver(struct sink *sink, const struct event_page *page, size_t *done,
                    struct sink_failure *failure)
{
    struct webhook *h = (struct webhook *)sink;

    if (h->has_failed && !read_keys(h, &failure->fault)) {
        ctl_fail(CTL_OK, "warning: keeping the last secret: %s", failure->fault.text);
    }
    while (*done < page->n && post(h, &page->events[*done], failure)) {
        ++*done;
    }
    h->has_failed = *done < page->n;
    return !h->has_failed;
}

static void close_webhook(struct sink *sink)
{
    struct webhook *h = (struct webhook *)sink;

    curl_easy_cleanup(h->curl);
    bytes_release(&h->signatures);
    sodium_memzero(&h->keys, sizeof h->keys);
    free(h);
}

static bool is_http_url(const char *text)
{
    CURLU *url = curl_url();
    bool valid = (strncmp(text, "https://", 8) == 0 || strncmp(text, "http://", 7) == 0) &&
                 strstr(text, ":///") == NULL &&
                 curl_url_set(url, CURLUPART_URL, text, 0) == CURLUE_OK;

    curl_url_cleanup(url);
    return valid;
}

static int set_up(struct webhook *h, const struct ctl *ctl)
{
    const char *url = ctl_option(ctl, "webhook");
    const char *ca = ctl_option(ctl, "receiver-ca"); /* --ca is the authority of the nodes */
    struct fault fault;

    h->ctl = ctl;
    h->curl = curl_easy_init();
    if (h->curl == NULL || !is_http_url(url) || !http_prepare(h->curl, url, ca)) {
        return ctl_fail(CTL_USAGE, "--webhook: expected a URL such as https://HOST/PATH");
    }
    curl_easy_setopt(h->curl, CURLOPT_TIMEOUT, (long)SINK_TIMEOUT_S);
    curl_easy_setopt(h->curl, CURLOPT_WRITEFUNCTION, discard);
    if (!ctl_flag(ctl, "secret-file")) {
        return ctl_fail(CTL_USAGE, "--webhook needs --secret-file FILE");
    }
    return read_keys(h, &fault) ? CTL_OK : ctl_fail(CTL_USAGE, "%s", fault.text);
}

struct sink *sink_webhook(const struct ctl *ctl)
{
    struct webhook *h = xcalloc(1, sizeof *h);

    h->sink = (struct sink){deliver, close_webhook, PAGE_EVENTS};
    if (set_up(h, ctl) != CTL_OK) {
        close_webhook(&h->sink);
        return NULL;
    }
    return &h->sink;
}
