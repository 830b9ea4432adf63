/* Reads the secrets of webhooks, and signs with them; webhook_secret.h has the contract.
 *
 * A signature lets the receiver check that an event is from this publisher. Florin follows the
 * standard so that the receiver can use an existing library. The HMAC-SHA256 covers the event's id
 * and the time of sending as well as the body, so an old request cannot be sent again under a new
 * id or time.
 *
 * With two secrets, each request has both signatures, so the receiver can switch at any moment
 * without losing an event. One malformed line makes the whole text invalid, so that a malformed new
 * secret is not silently left out. A secret has 24 to 64 bytes. */
#include "cluster-config/publisher/webhook_secret.h"

#include <sodium.h>

#include "statemachine/base/split.h"

bool webhook_keys_parse(struct slice text, struct webhook_keys *keys)
{
    for (keys->n = 0; text.len > 0;) {
        struct slice line = slice_cut(&text, '\n');
        size_t i = keys->n;

        line = slice_trimmed(slice_cut(&line, '\r'));
        if (line.len == 0) {
            continue;
        }
        if (i == WEBHOOK_KEYS_MAX || !slice_is(slice_cut(&line, '_'), "whsec") ||
            sodium_base642bin(keys->keys[i].bytes, WEBHOOK_KEY_MAX, line.base, line.len, "=",
                              &keys->keys[i].len, NULL,
                              sodium_base64_VARIANT_ORIGINAL_NO_PADDING) != 0 ||
            keys->keys[i].len < WEBHOOK_KEY_MIN) {
            return false;
        }
        keys->n++;
    }
    return keys->n > 0;
}

void webhook_sign(const struct webhook_keys *keys, struct slice prefix, struct slice body,
                  struct bytes *out)
{
    for (size_t i = 0; i < keys->n; i++) {
        uint8_t mac[crypto_auth_hmacsha256_BYTES];
        char text[2 * sizeof mac];
        crypto_auth_hmacsha256_state state;

        crypto_auth_hmacsha256_init(&state, keys->keys[i].bytes, keys->keys[i].len);
        crypto_auth_hmacsha256_update(&state, (const uint8_t *)prefix.base, prefix.len);
        crypto_auth_hmacsha256_update(&state, (const uint8_t *)body.base, body.len);
        crypto_auth_hmacsha256_final(&state, mac);
        sodium_bin2base64(text, sizeof text, mac, sizeof mac, sodium_base64_VARIANT_ORIGINAL);
        bytes_append(out, " v1,", 4);
        bytes_append(out, text, strlen(text));
    }
}
