/* A node's secret box keys, which encrypt the secrets that the ledger stores. The node encrypts
 * with the first key and decrypts with any, so that keys can overlap during a rotation. Constant
 * once filled; any thread. */
#ifndef FLORIN_KEYRING_H
#define FLORIN_KEYRING_H

#include <stdint.h>

enum {
    BOX_KEY_BYTES = 32,
    KEYRING_MAX = 4,
    KEY_ID_LEN = 16, /* hex digits */
};

struct keyring {
    unsigned count; /* 0: the node has no secret_box_file */
    uint8_t keys[KEYRING_MAX][BOX_KEY_BYTES];
};

/* Ignores a key that the ring has already. The ring must have room. */
void keyring_add(struct keyring *ring, const uint8_t key[static BOX_KEY_BYTES]);

/* A fingerprint that is safe to show. */
void keyring_key_id(const struct keyring *ring, unsigned index, char id[static KEY_ID_LEN + 1]);

#endif
