/* The publisher's reader of a page on any bytes. Each accepted event is an object within them. */
#include <stdlib.h>

#include "cluster-config/publisher/page.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *text = (const char *)data;
    struct event_page page;

    event_page_parse((struct slice){text, size}, &page);
    for (size_t i = 0; i < page.n; i++) {
        struct slice json = page.events[i].json;

        if (json.base < text || json.base + json.len > text + size || json.base[0] != '{' ||
            json.base[json.len - 1] != '}' || page.events[i].id[0] == '\0') {
            abort();
        }
    }
    return 0;
}
