/* The parsers of event cursors, filters and steps on any bytes. An accepted cursor must survive
 * formatting and parsing again. */
#include <stdlib.h>

#include "api/v1/events/cursor.h"
#include "api/v1/events/event.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice input = {(const char *)data, size};
    struct event_step step = event_step_of(input);
    struct event_filter filter = {0};
    struct event_cursor cursor, again;
    struct exchange x = {0};
    char text[EVENT_CURSOR_MAX];

    while (step.items.left > 0 && !step.items.failed) {
        event_item_take(&step.items);
    }
    if (event_filter_read(&x, input, &filter) == 0 && filter.sources == 0) {
        abort();
    }
    if (event_cursor_parse(input, &cursor) &&
        (!event_cursor_parse(event_cursor_format(&cursor, text), &again) ||
         memcmp(&cursor, &again, sizeof cursor) != 0)) {
        abort();
    }
    return 0;
}
