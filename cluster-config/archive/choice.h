/* Chooses the history and the base backup from which a target is restored, and replays them.
 *
 * An archive can hold several histories of one shard, and more than one may cover the target.
 * history.h has the rules that choose among them. This module reads the facts that those rules need
 * from the archive, and explains each refusal. choice_replay has four steps:
 *  1. Take the last base backup before the target.
 *  2. Refuse if another generation was live at the same time, unless the target names a history.
 *  3. Replay. If the base backup is unusable, fall back on an earlier one of the same history.
 *  4. Check the other histories again, now that the time of the point is known.
 *
 * Results, ownership and threads are as in replay.h. See also docs/reference/restores.md. */
#ifndef FLORIN_ARCHIVE_CHOICE_H
#define FLORIN_ARCHIVE_CHOICE_H

#include "cluster-config/archive/replay.h"

/* Does the four steps above, and leaves the restored state in *r. Call replay_close after any
 * result. */
[[nodiscard]] int choice_replay(struct replay *r, const struct archive_target *target,
                                struct fault *fault);

/* Step 4 alone, for a replay that has finished. Fails if another history puts the replay's point in
 * doubt, and does nothing if the target names a history. If two generations overlap, both histories
 * are described on stderr. If the target is the archive's end, and a newer history has no base
 * backup, a warning says so. */
[[nodiscard]] int choice_check_point(struct replay *r, struct fault *fault);

/* Prints on stderr each history of the target's shard that has a base backup, with the time at
 * which the history ends. */
void choice_list_histories(const struct archive_target *target);

/* Guards against restoring a mistaken restore. Fails, and lists the histories on stderr, if all of
 * these hold: the finished replay ends in a restored cluster that had not been opened yet, the
 * archive has a base backup of an earlier cluster, and the target names no history. The operator
 * may be restoring again because the first restore chose a wrong point, and the default history
 * would repeat that point unnoticed. */
[[nodiscard]] int choice_check_opened(struct replay *r, struct fault *fault);

#endif
