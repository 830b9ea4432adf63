/* Exact amounts as people and spreadsheets write them. Pure; any thread. */
#ifndef FLORIN_CSV_NUMBER_H
#define FLORIN_CSV_NUMBER_H

#include "statemachine/base/bytes.h"

/* An amount in units of 10^-9, which every currency's scale fits. Parsed amounts are below 10^19
 * whole units, so 10^10 of them can be added without overflow. */
typedef __int128 nanos;

enum { NANOS_SCALE = 9, NANOS_TEXT_MAX = 48 };

struct csv_number_style {
    char decimal_mark; /* '.' or ','; the other one, a space or an apostrophe may group digits */
    bool binary;       /* the text renders a binary float, whose fraction may be rounded */
    /* This currency's code or sign may stand beside the number. If this is empty, any sign may. */
    struct slice currency;
    /* Gives the result in units of 10^-18, and cuts further places off. The number must then be
     * below 10^10. */
    bool fine;
};

/* Accepts exponents, full-width characters, negatives written as -1, 1- or (1), and zero written as
 * a dash beside a currency. Returns 0, or -1 if the text is not a number in this style, is too
 * large, or still needs more than nine decimal places after the rounding that number.c
 * describes. */
int csv_number_parse(const char *text, struct csv_number_style style, nanos *out);

/* The value of one minor unit at `scale`. */
nanos nanos_unit(unsigned scale);

/* Writes `scale` decimal places, or more where the value needs them. Returns `text`. */
char *nanos_format(nanos value, unsigned scale, char text[static NANOS_TEXT_MAX]);

#endif
