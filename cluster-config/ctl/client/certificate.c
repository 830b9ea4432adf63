/* Reads the certificate that a port serves, which may be a proxy's. */
#include "cluster-config/ctl/client/client.h"

#include <curl/curl.h>

enum { HANDSHAKE_MS = 3000 };

static bool read_end(CURL *curl, int64_t *end_s)
{
    static const char field[] = "Expire date:";
    struct curl_certinfo *chain = NULL;

    if (curl_easy_getinfo(curl, CURLINFO_CERTINFO, &chain) != CURLE_OK || chain->num_of_certs < 1) {
        return false;
    }
    for (const struct curl_slist *line = chain->certinfo[0]; line != NULL; line = line->next) {
        if (strncmp(line->data, field, sizeof field - 1) == 0) {
            *end_s = curl_getdate(line->data + sizeof field - 1, NULL);
            return *end_s > 0;
        }
    }
    return false;
}

bool ctl_certificate_end(const struct ctl *ctl, const char *url, int64_t *end_s)
{
    struct curl_slist *addresses;

    if (!ctl_http_resolve(ctl, url, &addresses, &(struct fault){""})) {
        return false;
    }
    CURL *curl = curl_easy_init();
    bool found = curl != NULL && ctl_http_prepare(ctl, curl, url) &&
                 curl_easy_setopt(curl, CURLOPT_RESOLVE, addresses) == CURLE_OK &&
                 curl_easy_setopt(curl, CURLOPT_CONNECT_ONLY, 1L) == CURLE_OK &&
                 curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, 0L) == CURLE_OK &&
                 curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, 0L) == CURLE_OK &&
                 curl_easy_setopt(curl, CURLOPT_CERTINFO, 1L) == CURLE_OK &&
                 curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)HANDSHAKE_MS) == CURLE_OK &&
                 curl_easy_perform(curl) == CURLE_OK && read_end(curl, end_s);

    curl_easy_cleanup(curl);
    curl_slist_free_all(addresses);
    return found;
}
