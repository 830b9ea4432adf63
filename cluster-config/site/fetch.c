/* Sends one GET request to a node; fetch.h has the contract.
 *
 * florin-site asks nodes about themselves while their cluster may be down, so a request must not
 * hang. It is one attempt, to that URL alone, with a time-out of ten seconds. A node may answer
 * from its own data, which can be behind the cluster. A body of over 1 MiB is an error.
 *
 * NULL says only that there was no usable answer. It does not prove that the node is stopped. */
#include "cluster-config/site/fetch.h"

#include "cluster-config/os/http.h"
#include "statemachine/base/alloc.h"

enum { CONNECT_TIMEOUT_S = 3, FETCH_TIMEOUT_S = 10, BODY_MAX = 1 << 20 };

static size_t collect(char *data, size_t size, size_t n, void *context)
{
    struct bytes *body = context;

    bytes_append(body, data, size * n);
    return body->len > BODY_MAX ? 0 : size * n;
}

json_t *site_fetch(const char *url, const char *path, const char *key, struct fault *fault)
{
    /* Limits the node's own waiting, so that it can answer before the time-out here. */
    struct curl_slist *headers = xcheck(curl_slist_append(NULL, "Florin-Timeout-Ms: 2000"));
    json_t *whole = json_sprintf("%s%s", url, path);
    CURL *curl = xcheck(curl_easy_init());
    const char *ca = getenv("FLORIN_CA");
    struct bytes body = {0};
    long status = 0;

    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, (long)CONNECT_TIMEOUT_S);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT, (long)FETCH_TIMEOUT_S);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
    curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, key);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, collect);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, &body);
    bool set = http_prepare(curl, json_string_value(whole), ca != NULL && *ca != '\0' ? ca : NULL);
    CURLcode code = set ? curl_easy_perform(curl) : CURLE_FAILED_INIT;
    json_t *answer = json_loadb((const char *)body.base, body.len, 0, NULL);

    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    if (code != CURLE_OK) {
        fault_set(fault, "%s%s: %s", url, path, curl_easy_strerror(code));
    } else if (status != 200 || answer == NULL) {
        fault_set(fault, "%s%s answers %ld: %s", url, path, status, text_at(answer, "detail"));
    }
    if (code != CURLE_OK || status != 200) {
        json_decref(answer);
        answer = NULL;
    }
    curl_easy_cleanup(curl);
    curl_slist_free_all(headers);
    bytes_release(&body);
    json_decref(whole);
    return answer;
}
