/* Times as the contract spells them: RFC 3339 in UTC with milliseconds. Any thread. */
#ifndef FLORIN_TIME_H
#define FLORIN_TIME_H

#include "statemachine/base/bytes.h"

enum { TIME_TEXT_MAX = 40 };
enum { TIME_SECONDS_LEN = 19 }; /* of the part of a rendered time before its fraction */

/* The text ends in NUL; returns its length. */
int time_render(uint64_t unix_ms, char text[static TIME_TEXT_MAX]);

/* "Thu, 31 Dec 2026 23:59:59 GMT", as HTTP's Date has it. The same. */
int time_render_http(uint64_t unix_s, char text[static TIME_TEXT_MAX]);

/* Parses an ISO 8601 time with an offset, from 1970 on, truncated to milliseconds. That covers RFC
 * 3339. A leap second becomes the second before it. Returns 0 or -1. */
int time_parse(struct slice text, uint64_t *unix_ms);

#endif
