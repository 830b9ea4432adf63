/* Keeps the players whose protection was refused; unprotected.h has the contract. */
#include "api/metrics/unprotected.h"

#include "statemachine/base/crc32c.h"

enum { WINDOW_S = 3600 };

void unprotected_note(struct unprotected *set, struct slice player, bool is_refused, uint32_t now_s)
{
    const uint32_t hash = crc32c(0, player.base, player.len);
    unsigned oldest = 0;

    for (unsigned i = 0; i < UNPROTECTED_MAX; i++) {
        if (set->players[i].hash == hash) {
            set->players[i].refused_s = 0;
        }
        if (set->players[i].refused_s < set->players[oldest].refused_s) {
            oldest = i;
        }
    }
    if (is_refused) {
        set->players[oldest].hash = hash;
        set->players[oldest].refused_s = now_s;
    }
}

unsigned unprotected_count(const struct unprotected *set, uint32_t now_s)
{
    unsigned n = 0;

    for (unsigned i = 0; i < UNPROTECTED_MAX; i++) {
        n += set->players[i].refused_s != 0 && set->players[i].refused_s + WINDOW_S > now_s;
    }
    return n;
}
