/* What the rows of staff's queues say before anyone opens them: the request that waits for a
 * payment or held win, and the notices of a pending withdrawal's payout. One worker thread. */
#ifndef FLORIN_NOTICES_ROWS_H
#define FLORIN_NOTICES_ROWS_H

#include "api/v1/listing.h"

/* Each row with notices costs several queries. */
constexpr int ROWS_WITH_NOTICES_MAX = 100;

/* The state of one page. Begin with zeros, and release it at the end. */
struct rows {
    bool has_notices; /* the reader wants them */
    bool failed;      /* a row has set the problem */
    bool has_waiting; /* `waiting` has the requests of `shard` */
    unsigned shard;
    struct bytes waiting;
};

void rows_release(struct rows *rows);

/* Writes the member `waiting`, if a request about this payment of x->shard waits. */
void rows_put_waiting_of_payment(struct exchange *x, struct rows *rows, struct slice gateway,
                                 struct slice id);

/* Visitors whose listing has a struct rows as its context. */
listing_visit_fn rows_write_held_win, rows_write_withdrawal;

#endif
