#include "api/v1/sso/fetch.h"

#include <curl/curl.h>

#include "api/codec/time.h"
#include "api/http/network.h"

static bool is_loopback(const char *host)
{
    uint8_t address[ADDRESS_BYTES];
    struct network v4, v6;

    return strcmp(host, "localhost") == 0 ||
           (address_parse(slice_of(host), address) == 0 &&
            network_parse(slice_of("127.0.0.0/8"), &v4) == 0 &&
            network_parse(slice_of("::1"), &v6) == 0 &&
            (network_holds(&v4, address) || network_holds(&v6, address)));
}

enum url_class url_classify(const char *url)
{
    bool https = strncmp(url, "https://", 8) == 0;
    enum url_class class = URL_INVALID;
    CURLU *parsed = curl_url();
    char *host = NULL;

    if ((https || strncmp(url, "http://", 7) == 0) && strpbrk(url, "#\\") == NULL &&
        curl_url_set(parsed, CURLUPART_URL, url, CURLU_DISALLOW_USER) == CURLUE_OK &&
        curl_url_get(parsed, CURLUPART_HOST, &host, 0) == CURLUE_OK) {
        class = https ? URL_REMOTE : URL_INVALID;
        class = is_loopback(host) ? URL_LOOPBACK : class;
    }
    curl_free(host);
    curl_url_cleanup(parsed);
    return class;
}

static size_t on_data(char *data, size_t size, size_t count, void *context)
{
    struct bytes *body = context;

    if (size * count > FETCH_BYTES_MAX - body->len) {
        return 0;
    }
    bytes_append(body, data, size * count);
    return size * count;
}

static CURLcode perform(CURL *curl, const struct fetch *f, struct bytes *body)
{
    uint64_t now_us = time_steady_us();

    if (now_us + 1000 > f->deadline_us) {
        return CURLE_OPERATION_TIMEDOUT;
    }
    curl_easy_setopt(curl, CURLOPT_URL, f->url);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)((f->deadline_us - now_us) / 1000));
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "Florin");
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_data);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, body);
    if (url_classify(f->url) == URL_LOOPBACK) {
        curl_easy_setopt(curl, CURLOPT_PROXY, "");
    }
    if (f->ca_file != NULL) {
        curl_easy_setopt(curl, CURLOPT_CAINFO, f->ca_file);
        curl_easy_setopt(curl, CURLOPT_CAPATH, NULL);
    }
    if (f->user != NULL) {
        curl_easy_setopt(curl, CURLOPT_USERNAME, f->user);
        curl_easy_setopt(curl, CURLOPT_PASSWORD, f->password);
    }
    if (f->form.len > 0) {
        curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)f->form.len);
        curl_easy_setopt(curl, CURLOPT_POSTFIELDS, f->form.base);
    }
    return curl_easy_perform(curl);
}

int fetch_run(const struct fetch *f, struct bytes *body, struct problem *problem)
{
    CURL *curl = curl_easy_init();
    CURLcode code = curl == NULL ? CURLE_FAILED_INIT : perform(curl, f, body);
    long status = 0;

    if (code == CURLE_OK) {
        curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    }
    curl_easy_cleanup(curl);
    if (code != CURLE_OK) {
        return problem_set(
            problem, PROBLEM_IDENTITY_PROVIDER, "Its %s failed: %s. API keys still work.", f->what,
            code == CURLE_WRITE_ERROR ? "the response exceeds 256 KiB" : curl_easy_strerror(code));
    }
    return (int)status;
}
