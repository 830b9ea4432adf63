/* The routes under /v1/approvals. See route.h for threads and return values. */
#ifndef FLORIN_V1_APPROVALS_H
#define FLORIN_V1_APPROVALS_H

#include "api/request/exchange.h"

int handle_approval_list(struct exchange *x);
int handle_approval(struct exchange *x);
int handle_approve(struct exchange *x);
int handle_reject(struct exchange *x);

struct decoded_approval;

/* Writes the members that describe an approval of x->shard. */
void approval_put_members(struct exchange *x, const struct decoded_approval *d);

#endif
