/* What an approved request has posted, which can differ from what it asked for. For example, the
 * void of a win of 500 may take only 50 in cash from a player who has spent the rest. Worker
 * threads. */
#ifndef FLORIN_STAFF_POSTED_H
#define FLORIN_STAFF_POSTED_H

#include "api/v1/staff/decoded_approval.h"

/* Writes the member `posted` of a request that has booked entries for a player. The decision stands
 * whether or not those entries can be read, so a failed read only leaves the member out. */
void posted_write(struct exchange *x, const struct decoded_approval *request);

#endif
