/* Holds a node's secret box keys; keyring.h has the contract.
 *
 * The keys come from the node's own files and never enter the ledger, so a backup alone reveals
 * none of the secrets that they encrypt. For the same reason, a restore cannot recover an encrypted
 * secret without its key.
 *
 * During a rotation, operators must know which node has which key. A key's id serves for that: it
 * is derived one way from the key alone, so it is the same on every node, and may appear in the
 * roster, in logs and in responses.
 *
 * The calls between shards are authenticated by these keys too (api/shard/envelope.h). The ring is
 * filled when the node starts, so a change of keys needs a restart. */
#include "api/backend/keyring.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

void keyring_add(struct keyring *ring, const uint8_t key[static BOX_KEY_BYTES])
{
    assert(ring->count < KEYRING_MAX);
    for (unsigned i = 0; i < ring->count; i++) {
        if (sodium_memcmp(ring->keys[i], key, BOX_KEY_BYTES) == 0) {
            return;
        }
    }
    memcpy(ring->keys[ring->count++], key, BOX_KEY_BYTES);
}

void keyring_key_id(const struct keyring *ring, unsigned index, char id[static KEY_ID_LEN + 1])
{
    uint8_t derived[crypto_kdf_BYTES_MIN];

    crypto_kdf_derive_from_key(derived, sizeof derived, 1, "boxkeyid", ring->keys[index]);
    sodium_bin2hex(id, KEY_ID_LEN + 1, derived, KEY_ID_LEN / 2);
}
