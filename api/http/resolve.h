/* Looks up a URL's host with Florin's own resolver, and hands the addresses to libcurl. libcurl's
 * own look-up would count against the connect timeout, and would not fall back on addresses that
 * have worked before. Any thread. */
#ifndef FLORIN_HTTP_RESOLVE_H
#define FLORIN_HTTP_RESOLVE_H

#include "consensus/os/resolver.h"

constexpr int RESOLVE_REFRESH_MS = 5000;

struct curl_slist;

/* As resolver_get. Sets *list to a value for CURLOPT_RESOLVE, which the caller frees after the
 * transfer; it is NULL if the host is not found or needs no look-up. `list` may be NULL. */
enum resolver_result resolve_url(struct resolver *resolver, const char *url, uint64_t wait_ms,
                                 struct curl_slist **list, struct fault *fault);

#endif
