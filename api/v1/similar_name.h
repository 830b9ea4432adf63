/* Warns when a new currency, provider or gateway differs from an existing one only in case. */
#ifndef FLORIN_SIMILAR_NAME_H
#define FLORIN_SIMILAR_NAME_H

#include "api/request/exchange.h"

/* Adds `warning` to the open response object, and logs it, if `lookup` (QUERY_CURRENCY or
 * QUERY_PRINCIPAL) finds another spelling of the valid id `name`. Best effort. Worker threads. */
void similar_name_warn(struct exchange *x, enum query_type lookup, struct slice name);

#endif
