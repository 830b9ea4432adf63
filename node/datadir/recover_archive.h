/* `recover --archive` and `--tail`: extends a survivor's log by the entries that it lacks, so that
 * a recovery loses fewer acknowledged transactions. The entries come first from the archive, and
 * then from the "tail", a copy of another node's log.
 *
 * An entry is appended only where it continues the survivor's log without a gap. It replaces an
 * entry of another term at its index, as in Raft. All this happens in a copy of the log, so the
 * recovery can still be undone. One thread. */
#ifndef FLORIN_RECOVER_ARCHIVE_H
#define FLORIN_RECOVER_ARCHIVE_H

#include "node/datadir/recover.h"
#include "node/datadir/survivor.h"

/* If o->archive or o->tail has more entries, the survivor adopts a longer copy of its log, which is
 * made in the new `folder` and opened on *copy. The node's own log stays as it is. Whatever the
 * result, release *copy after survivor_close if its `impl` is set.
 *
 * Returns 0, or -1 with the fault. It also fails if the archive has later entries that do not
 * continue the log, or is of a later generation or of another cluster. A tail that does not
 * continue the log is only reported. */
[[nodiscard]] int recover_append(struct survivor *s, const struct recover_options *o,
                                 const char *folder, struct disk *copy, struct fault *fault);

#endif
