/* Lines of Prometheus text. Pure; any thread. */
#ifndef FLORIN_METRICS_SERIES_H
#define FLORIN_METRICS_SERIES_H

#include "statemachine/base/bytes.h"
#include "statemachine/base/id.h"

/* Appends at most 767 bytes and a line break. */
void series_line(struct bytes *out, const char *format, ...) __attribute__((format(printf, 2, 3)));
void series_header(struct bytes *out, const char *name, const char *type, const char *help);

/* A label's value that may have any character, such as a game's id, with its escapes. */
struct label_value {
    char text[2 * ID_MAX + 1];
};

struct label_value series_escape(struct slice id); /* at most ID_MAX bytes */

#endif
