/* The queries of sharding. statemachine/types/shard describes their payloads. Loop thread. */
#ifndef FLORIN_QUERIES_SHARD_H
#define FLORIN_QUERIES_SHARD_H

#include "statemachine/machine_private.h"

/* 0, or -1 if the replica is broken. The payload borrows until the next query. */
int query_for_shard(struct machine *m, const struct query *q, struct answer *a,
                    struct fault *fault);

/* Its parts for QUERY_CLAIM and QUERY_SWEEP. */
int query_claim(struct state *s, const struct query *q, struct bytes *out, struct fault *fault);
int query_sweep(const struct state *s, const struct query *q, struct bytes *out,
                struct fault *fault);

#endif
