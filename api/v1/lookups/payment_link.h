/* Links a ledger entry to the unallocated payment that it belongs to. Worker threads. */
#ifndef FLORIN_PAYMENT_LINK_H
#define FLORIN_PAYMENT_LINK_H

#include "api/v1/listing.h"

/* Writes the member `unallocated` if the record is a payment's rejected deposit, house entry or
 * assignment. Reads only the record's shard, l->x->shard.
 * Returns 0, or -1 with the problem set. */
int payment_link_put(const struct listing *l, const struct record *r);

#endif
