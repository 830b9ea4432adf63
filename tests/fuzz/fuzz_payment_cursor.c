/* The parser of the cursor of the list of payments on any bytes. An accepted cursor must survive
 * formatting and parsing again. */
#include <stdlib.h>

#include "api/v1/lookups/payment_cursor.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct payment_cursor cursor, again;
    struct bytes text = {0};

    if (payment_cursor_parse((struct slice){(const char *)data, size}, &cursor) != 0) {
        return 0;
    }
    payment_cursor_format(&cursor, &text);
    if (payment_cursor_parse(slice_of_bytes(&text), &again) != 0 ||
        again.fingerprint != cursor.fingerprint || again.n_shards != cursor.n_shards ||
        memcmp(again.shards, cursor.shards, sizeof cursor.shards) != 0) {
        abort();
    }
    bytes_release(&text);
    return 0;
}
