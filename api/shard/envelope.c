/* Encrypts and authenticates the messages between shards; envelope.h has the contract.
 *
 * Every node of a deployment already has the secret box key, so a key that is derived from it
 * authenticates both ends. Shards thus need not trust each other's certificates, and may call each
 * other over plain HTTP. A first frame is tried with each key of the ring, so calls go on working
 * during a rotation.
 *
 * The envelope gives no forward secrecy, and does not stop a whole call from being replayed; the
 * time in the call's header limits that (rpc.h). A reader notices missing frames at the end only
 * because a response ends with an empty frame. */
#include "api/shard/envelope.h"

#include <sodium.h>

constexpr int OVERHEAD = ENVELOPE_NONCE_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES;

void envelope_derive_keys(const struct keyring *box, struct keyring *keys)
{
    static_assert(sizeof keys->keys[0] == ENVELOPE_KEY_BYTES, "a ring holds envelope keys");
    keys->count = box->count;
    for (unsigned i = 0; i < box->count; i++) {
        crypto_kdf_derive_from_key(keys->keys[i], ENVELOPE_KEY_BYTES, 1, "shardrpc", box->keys[i]);
    }
}

void envelope_encrypt(struct envelope *e, struct slice message, struct bytes *out)
{
    bytes_append_u32(out, (uint32_t)(OVERHEAD + message.len));
    uint8_t *nonce = bytes_room(out, OVERHEAD + message.len);

    randombytes_buf(nonce, ENVELOPE_NONCE_BYTES);
    crypto_aead_xchacha20poly1305_ietf_encrypt(
        nonce + ENVELOPE_NONCE_BYTES, NULL, (const uint8_t *)message.base, message.len, e->previous,
        sizeof e->previous, NULL, nonce, e->key);
    memcpy(e->previous, nonce, sizeof e->previous);
    out->len += OVERHEAD + message.len;
}

int envelope_decrypt(struct envelope *e, uint8_t *frame, size_t len, struct slice *message)
{
    if (len < OVERHEAD) {
        return -1;
    }
    uint8_t *text = frame + ENVELOPE_NONCE_BYTES;
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(text, NULL, NULL, text,
                                                   len - ENVELOPE_NONCE_BYTES, e->previous,
                                                   sizeof e->previous, frame, e->key) != 0) {
        return -1;
    }
    memcpy(e->previous, frame, sizeof e->previous);
    *message = (struct slice){(const char *)text, len - OVERHEAD};
    return 0;
}

int envelope_accept(struct envelope *e, const struct keyring *keys, struct slice frame,
                    struct bytes *storage, struct slice *message)
{
    for (unsigned i = 0; i < keys->count; i++) {
        bytes_clear(storage); /* a failed attempt wipes its input */
        bytes_append(storage, frame.base, frame.len);
        e->key = keys->keys[i];
        if (envelope_decrypt(e, storage->base, storage->len, message) == 0) {
            return 0;
        }
    }
    return -1;
}
