/* Where a restored or recovered cluster came from, and how the operator asked it to start.
 * Plain data that owns all it holds. Pure; any thread. */
#ifndef FLORIN_RESTORATION_H
#define FLORIN_RESTORATION_H

#include "statemachine/base/id.h"
#include "statemachine/types/record.h"

struct restoration {
    char source[SHORT_ID_MAX + 1]; /* the old cluster's id; empty: this cluster was not restored */
    uint64_t seq;                  /* of the last ledger record in the restored state */
    uint8_t digest[HASH_BYTES];    /* of the backup; all zero after `recover` */
    bool closed;                   /* it starts closed to providers, gateways and players */
    bool drill;                    /* a practice copy, which calls no other cluster */
};

bool restoration_has_digest(const struct restoration *r);

void restoration_encode(const struct restoration *r, struct bytes *out);

/* False if the bytes are not exactly one restoration. */
bool restoration_decode(struct slice bytes, struct restoration *r);

#endif
