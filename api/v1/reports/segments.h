/* Reads a list of segments as reports do, for the other routes that filter by segment. Worker
 * threads. */
#ifndef FLORIN_REPORT_SEGMENTS_H
#define FLORIN_REPORT_SEGMENTS_H

#include "api/request/exchange.h"

/* request.c. Checks the parameter `name`, a list such as "test, staff", and removes its spaces.
 * Returns 0, or -1 with the problem set. */
[[nodiscard]] int report_read_segments(struct exchange *x, const char *name, char *list);

#endif
