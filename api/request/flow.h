/* Says to which flow a transaction belongs, such as the bets or the deposits, for the metrics of
 * api/metrics/transactions.h. Each function gives BOOKING_OTHER for anything else. Pure. */
#ifndef FLORIN_REQUEST_FLOW_H
#define FLORIN_REQUEST_FLOW_H

#include "api/metrics/transaction_result.h"
#include "api/request/exchange.h"

enum booking flow_of_type(enum command_type type);
/* For a play or an atomic transaction, the flow of its first step. */
enum booking flow_of_command(const struct command *c);
/* For a request under /v1, which may have failed before it became a command. */
enum booking flow_of_request(const struct exchange *x);

#endif
