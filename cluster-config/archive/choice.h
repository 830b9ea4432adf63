/* Reaches a point of an archive: reads the facts that history.h decides from, and replays the
 * chosen history. The rules of replay.h apply. */
#ifndef FLORIN_ARCHIVE_CHOICE_H
#define FLORIN_ARCHIVE_CHOICE_H

#include "cluster-config/archive/replay.h"

/* replay_open on the newest usable base before the target, replay_run, then choice_check_point.
 * Call replay_close after any result. */
int choice_replay(struct replay *r, const struct archive_target *target, struct fault *fault);

/* Unless the target names a history, fails if another history puts the finished replay's point in
 * doubt. For an overlap of two generations, it lists the histories on stderr. If the target is the
 * archive's end, it warns of a newer history that has no base. */
int choice_check_point(struct replay *r, struct fault *fault);

/* Prints each history of the target's shard on stderr, with the time at which it ends. */
void choice_list_histories(const struct archive_target *target);

/* Fails if the finished replay ends in a restore that has not opened, although the target names no
 * history and an earlier cluster has one. That restore may have been a mistake, and its point would
 * be repeated unnoticed. It then lists the histories on stderr. */
int choice_check_opened(struct replay *r, struct fault *fault);

#endif
