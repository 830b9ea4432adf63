/* The routes that return a restored cluster to service. See route.h for the contract. */
#ifndef FLORIN_V1_REOPENING_HANDLERS_H
#define FLORIN_V1_REOPENING_HANDLERS_H

#include "api/request/route.h"

int handle_cluster_open(struct exchange *x);
int handle_rejected(struct exchange *x);
int handle_waived(struct exchange *x);

#endif
