/* The /v1 routes around dialects: their list, grants of free spins, unallocated payments and kept
 * events. */
#ifndef FLORIN_V1_DIALECTS_HANDLERS_H
#define FLORIN_V1_DIALECTS_HANDLERS_H

#include "api/request/exchange.h"

[[nodiscard]] int handle_dialect_list(struct exchange *x);

[[nodiscard]] int handle_grant_create(struct exchange *x);
[[nodiscard]] int handle_grant(struct exchange *x);
[[nodiscard]] int handle_grant_cancel(struct exchange *x);

[[nodiscard]] int handle_unallocated_list(struct exchange *x);
[[nodiscard]] int handle_unallocated(struct exchange *x);
[[nodiscard]] int handle_unallocated_assign(struct exchange *x);
[[nodiscard]] int handle_unallocated_refund(struct exchange *x);

[[nodiscard]] int handle_kept_list(struct exchange *x);
[[nodiscard]] int handle_kept_dismiss(struct exchange *x);

#endif
