/* The libcurl settings that the tools share for their requests. Any thread. */
#ifndef FLORIN_CLUSTER_CONFIG_HTTP_H
#define FLORIN_CLUSTER_CONFIG_HTTP_H

#include <curl/curl.h>

/* Prepares a request to `url` over HTTP or HTTPS, without a proxy. `ca` is the only file of trusted
 * certificate authorities, or NULL for the system's. Returns false on failure. */
static inline bool http_prepare(CURL *curl, const char *url, const char *ca)
{
    return curl_easy_setopt(curl, CURLOPT_URL, url) == CURLE_OK &&
           curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L) == CURLE_OK && /* ".." is an id */
           curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https") == CURLE_OK &&
           curl_easy_setopt(curl, CURLOPT_NOPROXY, "*") == CURLE_OK && /* ignore http_proxy */
           curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L) == CURLE_OK &&
           curl_easy_setopt(curl, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2) == CURLE_OK &&
           /* Each new connection reads the file again, so that an authority can be replaced. */
           curl_easy_setopt(curl, CURLOPT_CA_CACHE_TIMEOUT, 0L) == CURLE_OK &&
           /* Beside the file, libcurl would trust the system's directory of authorities. */
           (ca == NULL || (curl_easy_setopt(curl, CURLOPT_CAINFO, ca) == CURLE_OK &&
                           curl_easy_setopt(curl, CURLOPT_CAPATH, NULL) == CURLE_OK));
}

#endif
