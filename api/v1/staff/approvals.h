/* The routes under /v1/approvals. Handlers follow api/request/route.h.
 *
 * An operation that exceeds what is left of a person's daily allowance is not applied, but stored
 * as an approval on its shard, where it waits for a colleague's decision. A bulk operation cannot
 * wait, and is rejected instead. The ledger enforces those rules. These routes list approvals and
 * submit decisions. An approval that is read by its id also shows its notices while it
 * is pending (api/v1/notices/notices.h), and what it has posted once it is approved (posted.h). */
#ifndef FLORIN_V1_APPROVALS_H
#define FLORIN_V1_APPROVALS_H

#include "api/request/exchange.h"

[[nodiscard]] int handle_approval_list(struct exchange *x);
[[nodiscard]] int handle_approval(struct exchange *x);
[[nodiscard]] int handle_approve(struct exchange *x);
[[nodiscard]] int handle_reject(struct exchange *x);

struct decoded_approval;

/* Writes the members that describe an approval of x->shard. */
void approval_put_members(struct exchange *x, const struct decoded_approval *d);

#endif
