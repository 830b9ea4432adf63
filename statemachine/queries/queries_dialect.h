/* The queries of the dialects. Each answers with a payload:
 *
 *   QUERY_DIALECT      settings, u8 disabled, policy; empty if the principal has no dialect
 *   QUERY_WALLET       see enum wallet_flag
 *   QUERY_GRANT        the grant
 *   QUERY_KEPT         see types/dialect/kept.h
 *   QUERY_DISPUTE      likewise
 *   QUERY_UNALLOCATED  without `limit`, the payment `id` of the gateway `principal`
 *
 * With a `limit`, QUERY_UNALLOCATED returns a page of the payments in the status `seq`. An optional
 * `principal` selects a gateway, and the page starts after the payment `id` of the gateway `name`.
 * Each payment has u8 1 before it. At the end come u8 0, and the gateway and id after which the
 * next page starts. Both texts are empty on the last page. */
#ifndef FLORIN_QUERIES_DIALECT_H
#define FLORIN_QUERIES_DIALECT_H

#include "statemachine/machine_private.h"

/* 0, or -1 if the replica is broken. The payload borrows from m->records. Loop thread. */
[[nodiscard]] int query_for_dialect(struct machine *m, const struct query *q, struct answer *a,
                                    struct fault *fault);

#endif
