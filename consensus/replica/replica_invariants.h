/* Checks the invariants that hold between any two calls of a replica. Only tests call this. */
#ifndef FLORIN_REPLICA_INVARIANTS_H
#define FLORIN_REPLICA_INVARIANTS_H

#include "consensus/replica/replica.h"

/* Returns NULL, or a static text that names the first broken invariant. It visits all work under
 * way, and changes nothing. Loop thread only. */
const char *replica_invariants(const struct replica *r);

#endif
