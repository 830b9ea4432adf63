/* The players whose latest self-exclusion, block or limit a node has refused in the last hour.
 * Those players can still bet, so a few of them are enough for a page.
 *
 * All zeros is an empty set. The functions do no I/O, and take no lock. */
#ifndef FLORIN_METRICS_UNPROTECTED_H
#define FLORIN_METRICS_UNPROTECTED_H

#include "statemachine/base/bytes.h"

enum { UNPROTECTED_MAX = 32 };

struct unprotected {
    struct {
        uint32_t hash, refused_s; /* refused_s 0: a free place */
    } players[UNPROTECTED_MAX];
};

/* `now_s` is monotonic and above 0. A full set forgets its oldest refusal. */
void unprotected_note(struct unprotected *set, struct slice player, bool is_refused,
                      uint32_t now_s);
unsigned unprotected_count(const struct unprotected *set, uint32_t now_s);

#endif
