/* The parser of webhook secrets on any bytes. Accepted keys must be within bounds, and sign. */
#include <stdlib.h>

#include "cluster-config/publisher/webhook_secret.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice input = {(const char *)data, size};
    struct bytes signatures = {0};
    struct webhook_keys keys;

    if (!webhook_keys_parse(input, &keys)) {
        return 0;
    }
    webhook_sign(&keys, slice_of("evt.1."), input, &signatures);
    if (keys.n > WEBHOOK_KEYS_MAX || keys.keys[0].len < WEBHOOK_KEY_MIN || signatures.len == 0) {
        abort();
    }
    bytes_release(&signatures);
    return 0;
}
