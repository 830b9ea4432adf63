/* Looks up a URL's host with Florin's own resolver, and hands the addresses to libcurl.
 *
 * The resolver keeps a name's last good addresses, so a failing name server does not cut off a
 * provider or shard that was reachable before. In return, a host that has moved is called at its
 * old address until a later look-up succeeds. The URL keeps its name, so a certificate is still
 * checked against that name.
 *
 * Numeric addresses, localhost and international names are left to libcurl, and so have no such
 * fallback. They count as found, as does a URL that cannot be parsed, which the transfer then
 * reports. RESOLVER_FOUND thus means only that the transfer may begin. */
#include "api/http/resolve.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

/* False for the hosts that are left to libcurl: numeric addresses, localhost and its subdomains,
 * which libcurl answers itself, and international names, which libcurl has to convert first. */
static bool needs_dns(const char *host)
{
    const char *dot = strrchr(host, '.');
    struct in_addr numeric;

    for (const char *c = host; *c != '\0'; c++) {
        if ((unsigned char)*c > 127) {
            return false;
        }
    }
    return host[0] != '[' && inet_pton(AF_INET, host, &numeric) != 1 &&
           strcasecmp(dot != NULL ? dot + 1 : host, "localhost") != 0;
}

static struct curl_slist *list_of(const char *host, const char *port, const struct resolved *found)
{
    char entry[300 + RESOLVER_ADDRESSES_MAX * (INET6_ADDRSTRLEN + 3)], text[INET6_ADDRSTRLEN];
    size_t len = (size_t)snprintf(entry, sizeof entry, "%s:%s", host, port);

    for (unsigned i = 0; i < found->n; i++) {
        const union resolved_address *a = &found->addresses[i];
        bool v6 = a->any.sa_family == AF_INET6;

        inet_ntop(a->any.sa_family, v6 ? (const void *)&a->v6.sin6_addr : &a->v4.sin_addr, text,
                  sizeof text);
        len += (size_t)snprintf(entry + len, sizeof entry - len, v6 ? "%c[%s]" : "%c%s",
                                i == 0 ? ':' : ',', text);
    }
    return curl_slist_append(NULL, entry);
}

enum resolver_result resolve_url(struct resolver *resolver, const char *url, uint64_t wait_ms,
                                 struct curl_slist **list, struct fault *fault)
{
    CURLU *parsed = curl_url();
    char *host = NULL, *port = NULL;
    struct resolved found = {0};
    enum resolver_result result = RESOLVER_FOUND;

    /* A bad URL counts as found here, and the transfer then reports it. */
    if (curl_url_set(parsed, CURLUPART_URL, url, CURLU_GUESS_SCHEME) == CURLUE_OK &&
        curl_url_get(parsed, CURLUPART_HOST, &host, 0) == CURLUE_OK && needs_dns(host) &&
        curl_url_get(parsed, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) == CURLUE_OK) {
        result = resolver_get(resolver, host, wait_ms, &found, fault);
    }
    if (list != NULL) {
        *list = found.n > 0 ? list_of(host, port, &found) : NULL;
    }
    curl_free(host);
    curl_free(port);
    curl_url_cleanup(parsed);
    return result;
}
