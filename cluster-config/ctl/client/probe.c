#include "cluster-config/ctl/client/probe.h"

#include <stdlib.h>
#include <sys/param.h>

#include "cluster-config/os/http.h"

enum { HANDSHAKE_MS = 3000, CONNECT_MS = 1000 };

struct probe {
    CURL *curl;
    CURLU *url;
    struct curl_slist *addresses, *route;
};

/* Keeps connecting to the URL's host, while the request and the handshake use `name`. */
static bool rename_host(struct probe *p, const char *name)
{
    char route[CTL_ENDPOINT_LENGTH_MAX + sizeof ":::"], *host = NULL;

    if (curl_url_get(p->url, CURLUPART_HOST, &host, 0) != CURLUE_OK) {
        return false;
    }
    snprintf(route, sizeof route, "::%s:", host);
    curl_free(host);
    p->route = curl_slist_append(NULL, route);
    return p->route != NULL && curl_url_set(p->url, CURLUPART_HOST, name, 0) == CURLUE_OK &&
           curl_easy_setopt(p->curl, CURLOPT_CONNECT_TO, p->route) == CURLE_OK;
}

/* The caller closes the probe either way. */
static bool probe_open(struct probe *p, const struct ctl *ctl, const char *url, const char *name,
                       struct fault *fault)
{
    *p = (struct probe){.curl = curl_easy_init(), .url = curl_url()};
    fault_set(fault, "%s: the URL or the public name is malformed", url);
    return p->curl != NULL && p->url != NULL &&
           curl_url_set(p->url, CURLUPART_URL, url, 0) == CURLUE_OK &&
           http_prepare(p->curl, NULL, ctl->options.ca) && (name == NULL || rename_host(p, name)) &&
           ctl_http_resolve(ctl, url, &p->addresses, fault) &&
           curl_easy_setopt(p->curl, CURLOPT_CURLU, p->url) == CURLE_OK &&
           curl_easy_setopt(p->curl, CURLOPT_RESOLVE, p->addresses) == CURLE_OK;
}

static void probe_close(struct probe *p)
{
    curl_easy_cleanup(p->curl);
    curl_url_cleanup(p->url);
    curl_slist_free_all(p->addresses);
    curl_slist_free_all(p->route);
}

static bool connects(const struct probe *p, long timeout_ms)
{
    return curl_easy_setopt(p->curl, CURLOPT_CONNECT_ONLY, 1L) == CURLE_OK &&
           curl_easy_setopt(p->curl, CURLOPT_TIMEOUT_MS, timeout_ms) == CURLE_OK &&
           curl_easy_perform(p->curl) == CURLE_OK;
}

bool ctl_probe_port(const struct ctl *ctl, const char *url)
{
    struct probe p;
    char *port = NULL;
    bool open = probe_open(&p, ctl, url, NULL, &(struct fault){""}) &&
                curl_url_get(p.url, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) == CURLUE_OK &&
                curl_url_set(p.url, CURLUPART_PORT, port, 0) == CURLUE_OK &&
                curl_url_set(p.url, CURLUPART_SCHEME, "http", 0) == CURLUE_OK &&
                connects(&p, CONNECT_MS);

    curl_free(port);
    probe_close(&p);
    return open;
}

static int64_t earliest_end_s(const struct curl_certinfo *chain)
{
    static const char field[] = "Expire date:";
    int64_t earliest_s = 0;

    for (int i = 0; i < chain->num_of_certs; i++) {
        for (const struct curl_slist *line = chain->certinfo[i]; line != NULL; line = line->next) {
            bool is_end = strncmp(line->data, field, sizeof field - 1) == 0;
            int64_t end_s = is_end ? curl_getdate(line->data + sizeof field - 1, NULL) : 0;

            if (end_s > 0 && (earliest_s == 0 || end_s < earliest_s)) {
                earliest_s = end_s;
            }
        }
    }
    return earliest_s;
}

int64_t ctl_probe_certificate(const struct ctl *ctl, const char *url, const char *name)
{
    struct curl_certinfo *chain = NULL;
    struct probe p;
    bool found = probe_open(&p, ctl, url, name, &(struct fault){""}) &&
                 curl_easy_setopt(p.curl, CURLOPT_SSL_VERIFYPEER, 0L) == CURLE_OK &&
                 curl_easy_setopt(p.curl, CURLOPT_SSL_VERIFYHOST, 0L) == CURLE_OK &&
                 curl_easy_setopt(p.curl, CURLOPT_CERTINFO, 1L) == CURLE_OK &&
                 connects(&p, HANDSHAKE_MS) &&
                 curl_easy_getinfo(p.curl, CURLINFO_CERTINFO, &chain) == CURLE_OK;
    int64_t end_s = found ? earliest_end_s(chain) : 0;

    probe_close(&p);
    return end_s;
}

/* A node's answer is far shorter. The rest of a longer one is dropped. */
struct ready_body {
    char text[256];
    size_t len;
};

static size_t keep_start(char *data, size_t size, size_t n, void *context)
{
    struct ready_body *body = context;
    size_t kept = MIN(size * n, sizeof body->text - body->len);

    memcpy(body->text + body->len, data, kept);
    body->len += kept;
    return size * n;
}

static struct ctl_responder responder_of(const struct probe *p, const struct ready_body *body)
{
    json_t *answer = json_loadb(body->text, body->len, 0, NULL);
    struct ctl_responder responder = {.generation = ctl_number(answer, "generation")};
    struct curl_header *node;

    if (curl_easy_header(p->curl, "Florin-Node", 0, CURLH_HEADER, -1, &node) == CURLHE_OK) {
        responder.node = strtoll(node->value, NULL, 10);
    }
    json_decref(answer);
    return responder;
}

static enum ctl_probe ask_ready(const struct probe *p, const char *url, struct fault *fault)
{
    char why[CURL_ERROR_SIZE] = "";
    long status = 0;

    curl_easy_setopt(p->curl, CURLOPT_ERRORBUFFER, why);
    CURLcode rc = curl_easy_perform(p->curl);

    curl_easy_setopt(p->curl, CURLOPT_ERRORBUFFER, NULL);
    if (rc != CURLE_OK) {
        fault_set(fault, "%s: %s", url, why[0] != '\0' ? why : curl_easy_strerror(rc));
        return rc == CURLE_PEER_FAILED_VERIFICATION ? PROBE_UNTRUSTED : PROBE_FAILED;
    }
    curl_easy_getinfo(p->curl, CURLINFO_RESPONSE_CODE, &status);
    fault_set(fault, "%s: /readyz returned %ld", url, status);
    return status == 200 ? PROBE_READY : PROBE_FAILED;
}

enum ctl_probe ctl_probe_public(const struct ctl *ctl, const char *url, const char *name,
                                struct ctl_responder *responder, struct fault *fault)
{
    struct ready_body body = {0};
    const char *system_authorities = curl_version_info(CURLVERSION_NOW)->capath;
    struct probe p;
    bool prepared =
        probe_open(&p, ctl, url, name, fault) &&
        curl_url_set(p.url, CURLUPART_PATH, "/readyz", 0) == CURLUE_OK &&
        curl_easy_setopt(p.curl, CURLOPT_CAPATH, system_authorities) == CURLE_OK &&
        curl_easy_setopt(p.curl, CURLOPT_WRITEFUNCTION, keep_start) == CURLE_OK &&
        curl_easy_setopt(p.curl, CURLOPT_WRITEDATA, &body) == CURLE_OK &&
        curl_easy_setopt(p.curl, CURLOPT_TIMEOUT_MS, (long)ctl->options.timeout_ms) == CURLE_OK;
    enum ctl_probe result = prepared ? ask_ready(&p, url, fault) : PROBE_FAILED;

    *responder = result == PROBE_READY ? responder_of(&p, &body) : (struct ctl_responder){0};
    probe_close(&p);
    return result;
}
