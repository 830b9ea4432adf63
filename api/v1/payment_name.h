/* Keeps /v1 from booking a payment that its gateway's dialect books under another id. Worker
 * threads. */
#ifndef FLORIN_PAYMENT_NAME_H
#define FLORIN_PAYMENT_NAME_H

#include "api/request/exchange.h"

/* Returns -1 with the problem if `c` is a new deposit or chargeback under such another name, or if
 * the ledger cannot be asked. Otherwise returns 0. It books nothing. */
[[nodiscard]] int payment_name_check(struct exchange *x, const struct command *c);

#endif
