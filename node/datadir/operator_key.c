/* Tries an operator's key on a ledger that no node runs on; operator_key.h has the contract.
 *
 * A restore takes the keys back to its point too, so the operator's present key may not exist
 * there, or may have had another secret. The restored cluster starts closed, and only an operator's
 * key can open it. Without this check, the operator would learn that the key does not work only
 * after the old data was moved aside.
 *
 * The key's expiry is judged by the present time, and not by the time of the point. The credential
 * is tried as a bearer key, so an HMAC key never passes. The check changes nothing, and its fault
 * names the key but never the secret. */
#include "node/datadir/operator_key.h"

#include <sodium.h>

#include "api/auth/credential.h"
#include "cluster-config/config/secret.h"
#include "consensus/os/system_clock.h"
#include "statemachine/types/query.h"

/* Why a node would refuse the key, or NULL. */
static const char *objection(const struct answer *key, const uint8_t hash[SECRET_HASH_BYTES])
{
    if (key->verdict != VERDICT_APPLIED) {
        return "does not exist";
    }
    if (key->disabled || key->principal_disabled) {
        return "is disabled";
    }
    if (key->key_kind == KEY_HMAC ||
        sodium_memcmp(hash, key->secret_hash, SECRET_HASH_BYTES) != 0) {
        return "has another secret";
    }
    if (rights_expired(&key->rights, time_now_ms())) {
        return "has an expiry that has passed";
    }
    return key->role == ROLE_OPERATOR ? NULL : "is no operator's key";
}

int operator_key_check(struct machine *m, const char *path, struct fault *fault)
{
    struct credential_text credential;
    struct bytes query = {0}, encoded = {0};
    uint8_t hash[SECRET_HASH_BYTES];
    struct answer key;
    bool broken = false;
    const char *why;

    if (config_read_credential_file(path, &credential, fault) != 0) {
        return -1;
    }
    credential_hash(slice_of(credential.secret), hash);
    query_encode(&(struct query){.type = QUERY_KEY, .name = slice_of(credential.key)}, &query);
    int rc = machine_query(m, query.base, query.len, &encoded, &broken, fault) != 0
                 ? -1
                 : answer_decode(encoded.base, encoded.len, &key, fault);

    if (rc == 0 && (why = objection(&key, hash)) != NULL) {
        rc = fault_set(fault,
                       "in the ledger at that point, the operator's key %s %s; nothing was done. "
                       "Put an operator's key that was valid at that point into operator.key",
                       credential.key, why);
    }
    sodium_memzero(&credential, sizeof credential);
    bytes_release(&query);
    bytes_release(&encoded);
    return rc;
}
