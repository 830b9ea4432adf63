/* Authenticated encryption of the messages between shards (XChaCha20-Poly1305).
 *
 * A call is a sequence of frames: those of the request, then those of the response. A frame is a
 * u32 length, a random nonce and the ciphertext. Its associated data is the previous frame's nonce,
 * so a frame is accepted only directly after the frame that it was written to follow. One thread
 * uses an envelope. */
#ifndef FLORIN_SHARD_ENVELOPE_H
#define FLORIN_SHARD_ENVELOPE_H

#include "api/backend/keyring.h"
#include "statemachine/base/bytes.h"

enum { ENVELOPE_KEY_BYTES = 32, ENVELOPE_NONCE_BYTES = 24, ENVELOPE_FRAME_MAX = 64 << 20 };

/* The state of one call. Set the borrowed key and leave the rest zero. */
struct envelope {
    const uint8_t *key;
    uint8_t previous[ENVELOPE_NONCE_BYTES];
};

/* Derives a key from each secret box key, in the same order. */
void envelope_derive_keys(const struct keyring *box, struct keyring *keys);

/* Appends the next frame. */
void envelope_encrypt(struct envelope *e, struct slice message, struct bytes *out);

/* Decrypts the next frame, given without its length, in place. -1 if it is not authentic. */
int envelope_decrypt(struct envelope *e, uint8_t *frame, size_t len, struct slice *message);

/* envelope_decrypt for a call's first frame, which it leaves intact: it sets e->key to the key of
 * the ring that authenticates the frame. *message borrows from *storage. */
int envelope_accept(struct envelope *e, const struct keyring *keys, struct slice frame,
                    struct bytes *storage, struct slice *message);

#endif
