/* The text format of Prometheus, shared by metrics.c and metrics_process.c. */
#ifndef FLORIN_METRICS_PRIVATE_H
#define FLORIN_METRICS_PRIVATE_H

#include <stdint.h>

#include "statemachine/base/bytes.h"

/* One metric of one series. */
void metrics_one(struct bytes *out, const char *name, const char *type, const char *help,
                 uint64_t value);

/* A gauge without a value. */
void metrics_unknown(struct bytes *out, const char *name, const char *help);

/* Like metrics_one, for microseconds, written as seconds. */
void metrics_seconds(struct bytes *out, const char *name, const char *type, const char *help,
                     uint64_t us);

/* metrics_process.c */
/* When this process started, in Unix seconds. Call it once: the result moves with the clock, and a
 * changed value counts as a restart. */
uint64_t metrics_process_start_s(void);
void metrics_write_process(struct bytes *out, uint64_t start_s);

#endif
