/* Lets concurrent bets for another shard share one call, because a call costs far more CPU than the
 * bet that it carries. The same goes for wins, rollbacks, round closes and plays.
 *
 * Each request gets the outcome of its own command, but a failure of the call reaches all requests
 * in it. Sharing shortens a request's time limit by at most 0.1 s.
 *
 * Any thread but the loop's. */
#ifndef FLORIN_SHARD_COALESCE_H
#define FLORIN_SHARD_COALESCE_H

#include "api/shard/shards.h"

/* A ticket on its way to another shard. */
struct forward {
    struct ticket *t;
    bool admitted;  /* as in struct rpc_call */
    bool failed;    /* the call's problem is set; otherwise the ticket has its result */
    bool uncertain; /* a copy was sent and its response was lost */
};

/* Makes one call with f->t, and fills in the rest of *f. */
typedef void forward_fn(const struct shard_call *call, unsigned shard, struct forward *f);

/* Forwards the ticket by `send`, possibly in one batch with the tickets of other threads, and
 * returns when *f has its result. */
void coalesce_forward(const struct shard_call *call, unsigned shard, struct forward *f,
                      forward_fn *send);

#endif
