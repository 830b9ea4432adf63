/* Whether the cluster that a recovery would replace still runs. One thread; it blocks. */
#ifndef FLORIN_OLD_VOTERS_H
#define FLORIN_OLD_VOTERS_H

#include "node/datadir/survivor.h"

/* -1 with the fault if a majority of the survivor's voters accepts connections at its peer
 * addresses, or else 0. It waits a second at most, apart from looking up names. */
int old_voters_check_stopped(const struct survivor *s, struct fault *fault);

#endif
