/* Logs the requests that were denied with 401 or 403, as evidence of failed access.
 *
 * A line has the client's address and the route. It names a key or player only if that id exists,
 * because an unknown id may be a secret that was typed into the wrong field. The rate of lines is
 * bounded for each address and for the node. A later request of any kind logs how many lines were
 * dropped. Worker threads. */
#ifndef FLORIN_ROUTER_ACCESS_LOG_H
#define FLORIN_ROUTER_ACCESS_LOG_H

#include "api/request/exchange.h"

/* Call it last, after the response was sent: it may wait for the ledger, and overwrites x->problem
 * and the request's routing. */
void access_log(struct exchange *x);

#endif
