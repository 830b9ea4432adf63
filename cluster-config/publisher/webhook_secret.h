/* The secrets and signatures of Standard Webhooks 1.0.0. Pure; any thread. */
#ifndef FLORIN_CTL_WEBHOOK_SECRET_H
#define FLORIN_CTL_WEBHOOK_SECRET_H

#include "statemachine/base/bytes.h"

enum { WEBHOOK_KEY_MIN = 24, WEBHOOK_KEY_MAX = 64, WEBHOOK_KEYS_MAX = 2 };

struct webhook_keys {
    size_t n;
    struct {
        uint8_t bytes[WEBHOOK_KEY_MAX];
        size_t len;
    } keys[WEBHOOK_KEYS_MAX];
};

/* Reads one secret, or two during a rotation: `whsec_` and base64, each on its own line. */
bool webhook_keys_parse(struct slice text, struct webhook_keys *keys);

/* Appends a space and a signature for each key. `prefix` is "ID.TIMESTAMP.". */
void webhook_sign(const struct webhook_keys *keys, struct slice prefix, struct slice body,
                  struct bytes *out);

#endif
