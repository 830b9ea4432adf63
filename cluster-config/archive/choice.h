/* Which history and base backup a point comes from. The rules of replay.h apply. */
#ifndef FLORIN_ARCHIVE_CHOICE_H
#define FLORIN_ARCHIVE_CHOICE_H

#include "cluster-config/archive/replay.h"

/* replay_open on the newest usable base before the target, replay_run, then choice_check_end.
 * Call replay_close after any result. */
int choice_replay(struct replay *r, const struct archive_target *target, struct fault *fault);

/* If the target is the archive's end, fails if another history has later commands than the
 * finished replay, and warns of a newer one that has no base. */
int choice_check_end(struct replay *r, struct fault *fault);

/* Fails if the finished replay ends in a restore that has not opened, although the target names no
 * history and an earlier cluster has one. That restore may have been a mistake, and its point would
 * be repeated unnoticed. It then lists the histories on stderr. */
int choice_check_opened(struct replay *r, struct fault *fault);

#endif
