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

/* This machine's clock in Unix ms: for what is this node's own, never for the ledger. */
uint64_t time_now_ms(void);

/* The same without the offset below, for a time that another program states or checks, as in a
 * signature or a certificate. */
uint64_t time_real_ms(void);

/* Makes this process a node of florin-dev, whose time_now_ms is that far ahead of the machine's
 * clock. Call it before any thread starts. */
void time_set_dev_offset(uint64_t ahead_ms);

/* Whether time_set_dev_offset was called, even with 0. */
bool time_has_dev_offset(void);

/* One that never goes back: for how long something takes. */
uint64_t time_steady_us(void);

#endif
