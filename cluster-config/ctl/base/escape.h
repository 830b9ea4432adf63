/* Makes users' text safe to print. A terminal obeys control characters, and a direction character
 * reorders the rest of its line, so that an amount of 10.05 can read as 50.01. Such characters are
 * written as JSON writes them, as in \n and \u202e, and a byte that is not UTF-8 as in \xff.
 * Any thread. */
#ifndef FLORIN_CTL_ESCAPE_H
#define FLORIN_CTL_ESCAPE_H

#include <stdio.h>

#include "statemachine/base/bytes.h"

/* Escapes as many whole characters as fit into `size` bytes with a NUL. Returns the number of bytes
 * of `text` that it has taken. */
size_t escape_text(struct slice text, char *out, size_t size);

/* Writes `prefix` as it is, an escaped text of any length, and a line end. Errors show in ferror.
 */
void escape_print_line(FILE *to, const char *prefix, struct slice text);

#endif
