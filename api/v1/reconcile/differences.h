/* Sends a reconciliation's differences as a file. Worker threads. Functions that return int return
 * 0, or -1 with the problem. */
#ifndef FLORIN_V1_DIFFERENCES_H
#define FLORIN_V1_DIFFERENCES_H

#include <stdio.h>

#include "api/request/exchange.h"

enum differences_format { DIFFERENCES_JSON, DIFFERENCES_CSV, DIFFERENCES_XLSX };

/* Checks the parameter `format`, which may be empty. */
[[nodiscard]] int differences_format(struct exchange *x, const char *text,
                                     enum differences_format *out);

/* Opens a temporary file for the CSV, which the exchange owns and closes. Returns NULL with the
 * problem on failure. */
FILE *differences_open(struct exchange *x, bool bom);

/* Responds with what has been written to that file, as it is or as a workbook. */
[[nodiscard]] int differences_send(struct exchange *x, enum differences_format format);

/* Like differences_send, for CSV in x->out. The response stays in memory, so that another shard can
 * relay it. */
[[nodiscard]] int differences_send_buffer(struct exchange *x, enum differences_format format);

/* Whether a column holds numbers, and not text. */
bool differences_is_number(const char *column);

#endif
