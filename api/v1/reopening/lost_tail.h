/* Finds when the lost tail begins: the acknowledged transactions that a restore has not brought
 * back. Providers and gateways must resend their transactions from that time on. Worker threads. */
#ifndef FLORIN_REOPENING_LOST_TAIL_H
#define FLORIN_REOPENING_LOST_TAIL_H

#include "api/request/exchange.h"

/* Writes the member `lost_tail_from`, if this node's state has a restore that closed the cluster
 * and was not followed by an opening. Reads only this node's state, and so needs no quorum. */
void lost_tail_put(struct exchange *x);

#endif
