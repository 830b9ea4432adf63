/* Relates a request's amounts to the scale of their currency. Only the state machine decides
 * whether an amount fits that scale; these functions prepare its input and explain its rejections.
 * Worker threads. */
#ifndef FLORIN_REQUEST_SCALE_H
#define FLORIN_REQUEST_SCALE_H

#include "api/request/exchange.h"

/* Removes those trailing zeros of the command's limits that exceed their currency's scale: at scale
 * 2, 10.500 becomes 10.50. The other zeros normally stay, because the audit log shows a limit as it
 * was written. */
void scale_trim_limits(struct exchange *x, struct command *c);

/* If the problem is the `bad_amount` rejection of `c`, tries to add a detail that gives the cause.
 * Returns -1, leaving the problem unchanged, if the scale could not be read. */
[[nodiscard]] int scale_explain(struct exchange *x, const struct command *c,
                                struct problem *problem);

#endif
