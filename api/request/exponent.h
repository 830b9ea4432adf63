/* Expands decimals with an exponent, such as 0E-8 or 1.0E7, which Java, PHP and Python write for
 * some amounts. No floating point is involved, so the value stays exact. Pure; any thread. */
#ifndef FLORIN_EXPONENT_H
#define FLORIN_EXPONENT_H

#include "statemachine/types/dialect/play.h"

/* Writes a decimal that is not negative, and may have an exponent, as plain digits with at most one
 * point. The result borrows `out`. It is empty if the text is no such decimal, or too long. */
struct slice exponent_expand(struct slice text, char out[static PLAY_AMOUNT_TEXT_MAX]);

#endif
