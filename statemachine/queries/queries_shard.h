/* The queries of sharding. statemachine/types/shard describes their payloads. Loop thread. */
#ifndef FLORIN_QUERIES_SHARD_H
#define FLORIN_QUERIES_SHARD_H

#include "statemachine/machine_private.h"
#include "statemachine/types/shard/claim.h"
#include "statemachine/types/shard/holding.h"

/* 0, or -1 if the replica is broken. The payload borrows until the next query. */
[[nodiscard]] int query_for_shard(struct machine *m, const struct query *q, struct answer *a,
                                  struct fault *fault);

/* The parts of query_for_shard that answer QUERY_CLAIM, QUERY_SWEEP and QUERY_HOLDINGS. */
[[nodiscard]] int query_claim(struct state *s, const struct query *q, struct bytes *out,
                              struct fault *fault);
[[nodiscard]] int query_sweep(const struct state *s, const struct query *q, struct bytes *out,
                              struct fault *fault);
[[nodiscard]] int query_holdings(struct state *s, const struct query *q, struct bytes *out,
                                 struct fault *fault);

/* *h borrows from the state. 0 or -1. */
[[nodiscard]] int holding_of_claim(struct state *s, const struct claimed_id *claim,
                                   struct holding *h, struct fault *fault);
[[nodiscard]] int holding_of_entry(const struct state *s, const struct entry_ref *entry,
                                   struct holding *h, struct fault *fault);

#endif
