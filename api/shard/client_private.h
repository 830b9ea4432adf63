/* The state of an RPC client, which client.c and admission.c share. Any thread. */
#ifndef FLORIN_SHARD_CLIENT_PRIVATE_H
#define FLORIN_SHARD_CLIENT_PRIVATE_H

#include <pthread.h>

#include "api/shard/client.h"
#include "api/shard/health.h"

constexpr int PRINCIPAL_SLOTS = 256;

struct pool {
    pthread_mutex_t lock; /* guards the next three, and writes to the two after them */
    uint16_t of_principal[PRINCIPAL_SLOTS]; /* waiting requests, by hash */
    struct connection *idle;
    unsigned created;
    atomic_uint in_flight;              /* requests, of which several may share a call */
    atomic_uint_fast64_t busy_since_us; /* when in_flight was last 0 */
    atomic_uint_fast64_t suspect_until_us;
    struct shard_health health;
};

struct rpc_client {
    const struct keyring *keys;
    const struct gate *gate;
    struct resolver *resolver;
    struct curl_slist *headers;
    struct pool pools[RPC_POOL_PROBES + 1];
};

/* The requests that wait for stuck shards, if this pool's shard is one of them; otherwise 0. */
unsigned rpc_client_count_stuck(struct rpc_client *client, unsigned number);

#endif
