/* Remembers the shards of recent players; placement_cache.h has the contract.
 *
 * The cache is only a shortcut, and a miss costs a lookup in the directory. An entry does not
 * expire, but is pushed out by the fourth later insertion into its set, however often it is read.
 * If the memory cannot be allocated, every lookup misses.
 *
 * A hit is trusted without comparing the player's id, which is not stored. The fingerprint's key is
 * random for each process, so nobody can choose two ids that collide. The cache knows only the
 * epoch that its caller passes, so a node keeps using the old placements until it has the new
 * map. */
#include "api/shard/placement_cache.h"

#include <pthread.h>
#include <sodium.h>
#include <stdlib.h>

#include "statemachine/base/alloc.h"

enum { WAYS = 4, SETS = 1 << 19 };

struct slot {
    uint8_t fingerprint[crypto_shorthash_siphashx24_BYTES - 1];
    uint8_t shard;
};

struct placement_cache {
    uint8_t key[crypto_shorthash_siphashx24_KEYBYTES];
    pthread_mutex_t lock;
    struct slot (*sets)[WAYS]; /* each with its newest entry first */
};

struct placement_cache *placement_cache_new(void)
{
    struct placement_cache *cache = xcalloc(1, sizeof *cache);

    randombytes_buf(cache->key, sizeof cache->key);
    pthread_mutex_init(&cache->lock, NULL);
    return cache;
}

void placement_cache_free(struct placement_cache *cache)
{
    pthread_mutex_destroy(&cache->lock);
    free(cache->sets);
    free(cache);
}

static struct slot slot_of(const struct placement_cache *cache, uint32_t epoch, struct placement p)
{
    uint8_t key[sizeof cache->key];
    struct slot slot;

    memcpy(key, cache->key, sizeof key);
    store_le32(key, load_le32(key) ^ epoch);
    crypto_shorthash_siphashx24((uint8_t *)&slot, (const uint8_t *)p.player.base, p.player.len,
                                key);
    slot.shard = (uint8_t)p.shard;
    return slot;
}

/* Needs the lock. */
static unsigned find(const struct placement_cache *cache, const struct slot *wanted)
{
    for (unsigned way = 0; cache->sets != NULL && way < WAYS; way++) {
        const struct slot *slot = &cache->sets[load_le32(wanted->fingerprint) % SETS][way];

        if (memcmp(slot->fingerprint, wanted->fingerprint, sizeof slot->fingerprint) == 0) {
            return slot->shard;
        }
    }
    return SHARD_NONE;
}

unsigned placement_cache_get(struct placement_cache *cache, uint32_t epoch, struct slice player)
{
    struct slot wanted = slot_of(cache, epoch, (struct placement){player, SHARD_NONE});

    pthread_mutex_lock(&cache->lock);
    unsigned shard = find(cache, &wanted);
    pthread_mutex_unlock(&cache->lock);
    return shard;
}

void placement_cache_put(struct placement_cache *cache, uint32_t epoch, struct placement placement)
{
    struct slot slot = slot_of(cache, epoch, placement);

    pthread_mutex_lock(&cache->lock);
    if (cache->sets == NULL) {
        cache->sets = calloc(SETS, sizeof *cache->sets);
    }
    if (cache->sets != NULL && find(cache, &slot) != placement.shard) {
        struct slot *set = cache->sets[load_le32(slot.fingerprint) % SETS];

        memmove(set + 1, set, (WAYS - 1) * sizeof *set);
        set[0] = slot;
    }
    pthread_mutex_unlock(&cache->lock);
}
