/* `recover --archive` and `--tail`: the entries that an archive or another node's log has, and a
 * survivor lacks. One thread. */
#ifndef FLORIN_RECOVER_ARCHIVE_H
#define FLORIN_RECOVER_ARCHIVE_H

#include "node/datadir/recover.h"
#include "node/datadir/survivor.h"

/* If o->archive or o->tail has more, the survivor adopts a longer copy of its log, which is made in
 * the new `folder` and opened on *copy. The node's own log stays as it is, for an undo. After any
 * result, and after survivor_close, release *copy if its `impl` is set.
 *
 * Returns 0, or -1 with the fault, also if the archive does not continue the log, or is of a later
 * generation or of another cluster. A tail that does not continue the log is only reported. */
int recover_append(struct survivor *s, const struct recover_options *o, const char *folder,
                   struct disk *copy, struct fault *fault);

#endif
