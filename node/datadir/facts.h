/* `florind --facts`: what a node's data directory says about the node, as one JSON object.
 * docs/reference/failover.md lists the fields.
 *
 * It changes nothing but what a start of the node would change. The log of a stopped node is locked
 * meanwhile. One thread, as for trial.h. */
#ifndef FLORIN_FACTS_H
#define FLORIN_FACTS_H

#include "cluster-config/config/config.h"

/* Prints to stdout. What cannot be read is left out, and the field `error` says why. */
void node_print_facts(const struct florin_config *config);

#endif
