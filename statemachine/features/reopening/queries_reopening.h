/* What a restored cluster tells about its phase, and what it withholds. Loop thread. */
#ifndef FLORIN_QUERIES_REOPENING_H
#define FLORIN_QUERIES_REOPENING_H

#include "statemachine/machine_private.h"

/* QUERY_REOPENING and QUERY_WAIVED. 0, or -1 if the replica is broken. The payload borrows until
 * the next query. */
int query_reopening(struct machine *m, const struct query *q, struct answer *a,
                    struct fault *fault);

/* Whether the query would show a game a balance that lacks the lost transactions. */
bool query_must_wait(const struct state *s, const struct query *q);

#endif
