/* The routes that return a restored cluster to service. Handlers follow api/request/route.h. */
#ifndef FLORIN_V1_REOPENING_HANDLERS_H
#define FLORIN_V1_REOPENING_HANDLERS_H

#include "api/request/route.h"

[[nodiscard]] int handle_cluster_open(struct exchange *x);
[[nodiscard]] int handle_rejected(struct exchange *x);
[[nodiscard]] int handle_waived(struct exchange *x);

#endif
