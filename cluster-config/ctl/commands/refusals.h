/* Prints the refused requests of providers and gateways. */
#ifndef FLORIN_CTL_REFUSALS_H
#define FLORIN_CTL_REFUSALS_H

#include "cluster-config/ctl/cli/command.h"

/* Ends with NULL. */
extern const char *const ctl_refusal_columns[];

/* Names on stderr each node in the response's `unanswered`. */
void ctl_warn_unanswered(const json_t *body);

#endif
