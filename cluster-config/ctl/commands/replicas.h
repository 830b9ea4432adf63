/* `florinctl verify --replicas`: compares every table between the members of one cluster. */
#ifndef FLORIN_CTL_REPLICAS_H
#define FLORIN_CTL_REPLICAS_H

#include "cluster-config/ctl/base/ctl.h"

/* Prints the result and returns an exit code. The endpoints must include every member. */
[[nodiscard]] int ctl_verify_replicas(struct ctl *ctl);

#endif
