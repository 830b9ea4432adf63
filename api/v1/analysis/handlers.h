/* Handlers for what a warehouse needs beside the ledger's entries. Worker threads. */
#ifndef FLORIN_ANALYSIS_HANDLERS_H
#define FLORIN_ANALYSIS_HANDLERS_H

#include "api/request/exchange.h"

[[nodiscard]] int handle_ledger_figures(struct exchange *x); /* figures.c */

/* labels.c */
[[nodiscard]] int handle_label_set(struct exchange *x);
[[nodiscard]] int handle_label_list(struct exchange *x);

#endif
