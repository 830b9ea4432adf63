/* The shared parts of the dialects' calls that launch and list games; launcher.h has the contract.
 *
 * Providers differ only in what their requests and responses look like. Timeouts, size limits,
 * decryption, logins and caching are the same for all, so they stay in api/launch/, and no launcher
 * can omit them.
 *
 * These functions build the parts of a request. Only the arguments `escaped` and `segment` are
 * percent-encoded, so any text from a request or a setting must go there. A header's value is
 * appended as it is, and the caller must know that it has no line break. */
#include "api/dialect/launcher.h"

#include <ctype.h>
#include <stdio.h>

#include "api/codec/urlencoded.h"

void provider_request_path(struct provider_request *r, const char *path, const char *escaped)
{
    bytes_append(&r->url, path, strlen(path));
    urlencoded_append(&r->url, slice_of(escaped));
}

/* urlencoded_append would write a space as `+`, which means a space only in a query. */
void provider_request_segment(struct provider_request *r, const char *segment)
{
    for (const char *c = segment; *c != '\0'; c++) {
        char text[sizeof "%20"] = {*c};

        if (!isalnum((unsigned char)*c) && strchr("-._", *c) == NULL) {
            snprintf(text, sizeof text, "%%%02X", (unsigned char)*c);
        }
        bytes_append(&r->url, text, strlen(text));
    }
}

size_t launch_characters(struct slice text)
{
    size_t n = 0;

    for (size_t i = 0; i < text.len; i++) {
        n += (text.base[i] & 0xc0) != 0x80;
    }
    return n;
}

void provider_request_header(struct provider_request *r, const char *name, struct slice value)
{
    bytes_append(&r->headers, name, strlen(name));
    bytes_append(&r->headers, ": ", 2);
    bytes_append(&r->headers, value.base, value.len);
    bytes_append_u8(&r->headers, '\0');
}
