/* Probes a port as an outside client would: on a new connection, and without an API key.
 *
 * `florinctl doctor` uses these probes to see what a provider would see. A node can call itself
 * healthy while its proxy serves nothing, or while an intermediate certificate is about to expire.
 *
 * Each probe is one attempt with a time limit, and tries no other endpoint, because a retry would
 * hide the failure that the doctor looks for. A certificate's expiry is read without verifying the
 * certificate, so that an expired one can be reported too. */
#include "cluster-config/ctl/client/probe.h"

#include <openssl/pem.h>
#include <stdlib.h>
#include <sys/param.h>

#include "api/tls/certificate_path.h"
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

/* NULL if libcurl's description holds no certificate. */
static X509 *certificate_in(const struct curl_slist *line)
{
    static const char field[] = "Cert:";

    while (line != NULL && strncmp(line->data, field, sizeof field - 1) != 0) {
        line = line->next;
    }
    BIO *pem = line == NULL ? NULL : BIO_new_mem_buf(line->data + sizeof field - 1, -1);
    X509 *certificate = pem == NULL ? NULL : PEM_read_bio_X509(pem, NULL, NULL, NULL);

    BIO_free(pem);
    return certificate;
}

static int64_t path_end_s(const struct curl_certinfo *chain, const char *ca_file)
{
    STACK_OF(X509) *served = sk_X509_new_null();

    for (int i = 0; served != NULL && i < chain->num_of_certs; i++) {
        X509 *certificate = certificate_in(chain->certinfo[i]);

        if (certificate != NULL && sk_X509_push(served, certificate) <= 0) {
            X509_free(certificate);
        }
    }
    int64_t end_s = sk_X509_num(served) > 0
                        ? certificate_path_end_s(sk_X509_value(served, 0), served, ca_file)
                        : 0;

    sk_X509_pop_free(served, X509_free);
    return end_s;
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
    int64_t end_s = found ? path_end_s(chain, ctl->options.ca) : 0;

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
