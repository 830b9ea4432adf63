/* Tries this node's secret box keys on the encrypted secrets that a shard stores, those of HMAC
 * keys and of dialects. That shows which keys those secrets need, and whether this node lacks one.
 * A backup may still need an older key.
 *
 * Conventions are those of api/shard/shards.h. Below feature level 3, callers must use only a stale
 * query of this node's own shard. */
#ifndef FLORIN_MONITOR_SECRETS_H
#define FLORIN_MONITOR_SECRETS_H

#include "api/request/exchange.h"
#include "api/shard/shards.h"
#include "statemachine/types/dialect/secret.h"

struct dialect;
struct machine;

/* The slices are valid during the visit. */
struct opened_secret {
    enum secret_kind kind;
    struct stored_secret stored;
    bool decrypted;
    unsigned key_index; /* in the keyring; this and `plain` are set only if `decrypted` */
    struct slice plain;
};

/* Returns 0 to go on, 1 to stop, or -1 with the call's problem. */
typedef int secret_visit_fn(const struct opened_secret *secret, void *context);

[[nodiscard]] int secrets_visit(const struct api *api, const struct shard_call *call,
                                unsigned shard, enum ticket_kind kind, secret_visit_fn *visit,
                                void *context);

struct secret_counts {
    unsigned by_key[KEYRING_MAX];
    unsigned undecryptable; /* counts only secrets that are marked as required */
    char first_undecryptable[ID_MAX + 32];
};

[[nodiscard]] int secrets_count(const struct api *api, const struct shard_call *call,
                                unsigned shard, enum ticket_kind kind,
                                struct secret_counts *counts);

/* Checks a state machine that no node is running on. Returns 0 if `ring` decrypts every required
 * secret in it, and otherwise -1 with the fault. */
[[nodiscard]] int secrets_check_state(struct machine *m, const struct keyring *ring,
                                      const struct dialect *const *dialects, struct fault *fault);

#endif
