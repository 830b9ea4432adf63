/* Whether the key that asked for an approval has been disabled since. Worker threads. */
#ifndef FLORIN_V1_REQUESTER_H
#define FLORIN_V1_REQUESTER_H

#include "api/request/exchange.h"
#include "statemachine/types/staff/approval.h"

/* Refuses a pending approval of x->shard whose key was disabled after the request, and has been
 * enabled again. Returns 0, or -1 with the problem. Changes nothing in the ledger. */
[[nodiscard]] int requester_check(struct exchange *x, const struct approval *approval);

#endif
