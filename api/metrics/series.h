/* Lines of Prometheus text. Pure; any thread. */
#ifndef FLORIN_METRICS_SERIES_H
#define FLORIN_METRICS_SERIES_H

#include "statemachine/base/bytes.h"

/* Appends at most 511 bytes and a line break. */
void series_line(struct bytes *out, const char *format, ...) __attribute__((format(printf, 2, 3)));
void series_header(struct bytes *out, const char *name, const char *type, const char *help);

#endif
