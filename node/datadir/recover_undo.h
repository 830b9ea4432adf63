/* A pending recovery, whose generation has not committed anything: how to recognize one, and how
 * `recover --undo` takes it back.
 *
 * Every transaction of the new generation comes after the entry that the recovery wrote. So if the
 * log of every voter still ends with that entry, the generation has booked nothing that an undo
 * could lose. A node can prove that only for its own log; the caller must check the other voters.
 * One thread. */
#ifndef FLORIN_RECOVER_UNDO_H
#define FLORIN_RECOVER_UNDO_H

#include "node/datadir/survivor.h"

#define KEPT_LOG "before-recovery/raft"

/* Whether the node knows of no commit in its generation, its log still ends with the recovery's
 * entry, and the log from before is kept. */
bool recovery_is_pending(const struct survivor *s);

/* Puts the kept log back in one rename, and removes before-recovery. 0, or -1 with the fault. */
[[nodiscard]] int recovery_undo(const struct survivor *s, struct fault *fault);

#endif
