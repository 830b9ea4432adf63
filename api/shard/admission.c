/* Limits the requests that wait for other shards; client.h has the contract.
 *
 * RPC_POOL_FULL and RPC_STUCK come at once, and mean that nothing was sent. The limit of a pool is
 * soft. A principal with less than a quarter of the limit in flight may exceed the limit by half,
 * so that one busy provider cannot shut out the others.
 *
 * At most 48 requests wait for shards that have served nothing for 0.25 s. If one principal already
 * had more than that waiting for the shard, those do not count against other principals. */
#include "api/shard/client_private.h"
#include "consensus/os/system_clock.h"

static bool is_stuck(struct pool *pool)
{
    return atomic_load(&pool->in_flight) > 0 &&
           health_is_stuck(&pool->health, atomic_load(&pool->busy_since_us), time_steady_us());
}

unsigned rpc_client_count_stuck(struct rpc_client *client, unsigned number)
{
    unsigned count = 0;

    if (number == SHARD_NONE || number == RPC_POOL_PROBES || !is_stuck(&client->pools[number])) {
        return 0;
    }
    for (unsigned shard = SHARD_HOME; shard <= SHARDS_MAX; shard++) {
        struct pool *pool = &client->pools[shard];

        count += is_stuck(pool) ? atomic_load(&pool->in_flight) : 0;
    }
    return count;
}

/* The pool's requests of other principals that each exceed RPC_STUCK_CALLS_MAX alone. */
static unsigned count_floods(struct pool *pool, uint32_t principal)
{
    unsigned count = 0;

    pthread_mutex_lock(&pool->lock);
    for (unsigned slot = 0; slot < PRINCIPAL_SLOTS; slot++) {
        if (slot != principal % PRINCIPAL_SLOTS && pool->of_principal[slot] > RPC_STUCK_CALLS_MAX) {
            count += pool->of_principal[slot];
        }
    }
    pthread_mutex_unlock(&pool->lock);
    return count;
}

/* A flood that was admitted before the shard became stuck does not count against the others. If it
 * did, every short pause of a flooded shard would get all providers refused. */
static bool too_many_are_stuck(struct rpc_client *client, unsigned number, uint32_t principal)
{
    unsigned stuck = rpc_client_count_stuck(client, number);

    return stuck >= RPC_STUCK_CALLS_MAX &&
           stuck >= RPC_STUCK_CALLS_MAX + count_floods(&client->pools[number], principal);
}

enum rpc_result rpc_client_admit(struct rpc_client *client, unsigned number, uint32_t principal,
                                 unsigned max)
{
    struct pool *pool = &client->pools[number];
    uint16_t *own = &pool->of_principal[principal % PRINCIPAL_SLOTS];

    if (too_many_are_stuck(client, number, principal)) {
        return RPC_STUCK;
    }
    pthread_mutex_lock(&pool->lock);
    bool has_room = pool->in_flight < max + (*own < max / 4 ? max / 2 : 0);

    if (has_room) {
        ++*own;
        if (pool->in_flight == 0) {
            pool->busy_since_us = time_steady_us();
        }
        pool->in_flight++;
    }
    pthread_mutex_unlock(&pool->lock);
    return has_room ? RPC_DONE : RPC_POOL_FULL;
}

void rpc_client_dismiss(struct rpc_client *client, unsigned number, uint32_t principal)
{
    struct pool *pool = &client->pools[number];

    pthread_mutex_lock(&pool->lock);
    pool->of_principal[principal % PRINCIPAL_SLOTS]--;
    pool->in_flight--;
    pthread_mutex_unlock(&pool->lock);
}

bool rpc_client_suspects(struct rpc_client *client, unsigned pool)
{
    return atomic_load(&client->pools[pool].suspect_until_us) > time_steady_us() ||
           is_stuck(&client->pools[pool]);
}
