/* Decides whether a node may run with `florind --clock-ahead`. One thread, before the node opens.
 */
#ifndef FLORIN_DEV_NODE_H
#define FLORIN_DEV_NODE_H

#include "cluster-config/config/config.h"

/* Returns 0 if the configuration and the data are those of a node of florin-dev, and otherwise -1
 * with the fault. It appends nothing to the log. */
[[nodiscard]] int dev_node_check(const struct florin_config *config, struct fault *fault);

#endif
