/* The API's part in keeping a restored cluster closed. It refuses what the state machine cannot:
 * the reads of providers and gateways, and all traffic on a node that is closed locally
 * (backend/phase_view.h).
 *
 * Worker threads. Functions that return int return 0, or -1 with the problem set. */
#ifndef FLORIN_REQUEST_CLOSED_H
#define FLORIN_REQUEST_CLOSED_H

#include "api/request/exchange.h"

/* After authentication. */
int closed_check_caller(struct exchange *x);
/* Before a command is submitted. */
int closed_check_command(struct exchange *x, const struct command *c);
/* For a ticket that another shard has sent. */
int closed_check_ticket(struct exchange *x, const struct ticket *t);

/* The phase of this node's shard by a linearizable read, or closed if this node is closed locally.
 * While this node is below level 3, *replicated is false and the rest of *r is zero. */
int closed_read_phase(struct exchange *x, struct reopening *r, bool *replicated);

#endif
