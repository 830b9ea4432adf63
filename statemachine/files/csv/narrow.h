/* Replaces the full-width characters in which East Asian files write numbers. Pure; any thread. */
#ifndef FLORIN_CSV_NARROW_H
#define FLORIN_CSV_NARROW_H

#include "statemachine/base/bytes.h"

constexpr int CSV_NARROW_MAX = 128;

/* UTF-8 `text` with its full-width ASCII characters and ideographic spaces replaced by ASCII.
 * Returns `buffer` or `text`. A text of CSV_NARROW_MAX bytes or more is left as it is. */
const char *csv_narrow(const char *text, char buffer[static CSV_NARROW_MAX]);

#endif
