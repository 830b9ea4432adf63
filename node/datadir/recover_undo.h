/* A recovery whose generation has not committed: how to recognize it, and `recover --undo`.
 *
 * A leader appends an entry of its own before it commits anything. So if the log of every voter
 * still ends with the entry that the recovery wrote, the generation never committed. One node can
 * prove only its own part. One thread. */
#ifndef FLORIN_RECOVER_UNDO_H
#define FLORIN_RECOVER_UNDO_H

#include "node/datadir/survivor.h"

#define KEPT_LOG "before-recovery/raft"

/* Whether the node has such a log, and has kept the one from before. */
bool recovery_is_pending(const struct survivor *s);

/* Puts the kept log back in one rename, and removes before-recovery. 0, or -1 with the fault. */
int recovery_undo(const struct survivor *s, struct fault *fault);

#endif
