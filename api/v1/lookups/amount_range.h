/* The filters `min_amount` and `max_amount` of a list of ledger entries. Worker threads. */
#ifndef FLORIN_AMOUNT_RANGE_H
#define FLORIN_AMOUNT_RANGE_H

#include "api/request/exchange.h"
#include "statemachine/types/record.h"

struct amount_range {
    wide_sum min, max; /* inclusive, at the largest scale; max is negative if there is none */
};

/* An empty text sets no bound. Returns 0, or -1 with the problem set. */
[[nodiscard]] int amount_range_read(struct exchange *x, const char *min, const char *max,
                                    struct amount_range *range);

/* Either the requested amount or the amount that moved may match. They differ after a rejection, a
 * shortfall or a settle. */
bool amount_range_has(const struct amount_range *range, const struct record *r);

#endif
