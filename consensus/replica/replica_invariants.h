/* The rules that hold between any two calls of a replica, for tests. No node calls this. */
#ifndef FLORIN_REPLICA_INVARIANTS_H
#define FLORIN_REPLICA_INVARIANTS_H

#include "consensus/replica/replica.h"

/* NULL, or a static text that names the first broken rule. It visits all work under way, and
 * changes nothing. Loop thread only. */
const char *replica_invariants(const struct replica *r);

#endif
