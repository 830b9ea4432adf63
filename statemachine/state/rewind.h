/* Sets ledger time back after it has run ahead under a wrong clock. Loop thread. */
#ifndef FLORIN_REWIND_H
#define FLORIN_REWIND_H

#include "statemachine/state/state.h"

/* No record changes. Holds and sessions keep the time that they had left, so what has expired stays
 * expired. Pending limit increases wait at most one cooling-off period, and limit usage carries
 * over. Exclusions and blocks keep their dates. With `rewrites` it scans four tables, so the
 * duration grows with the state. Without, their rows follow when they are read (rewinds.h). 0, or
 * -1 if the replica is broken. */
int state_rewind(struct state *s, uint64_t to_ms, bool rewrites, struct fault *fault);

/* Whether time was set back after record `seq`: deadlines that it set may have moved. */
bool state_rewound_since(const struct state *s, uint64_t seq);

#endif
