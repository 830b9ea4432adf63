/* The file `unverified` in a data directory marks a state whose books are not known to be in order,
 * as after `--verify-later`. The mark survives restarts and travels with snapshots, so that the
 * verification is not forgotten.
 *
 * The file is empty at first, and holds the cause once a verification has failed. Write the mark
 * before the node can start with such a state. One thread at a time. Functions that return int give
 * 0, or -1 with the fault. Writing or clearing the mark is durable on success. */
#ifndef FLORIN_UNVERIFIED_H
#define FLORIN_UNVERIFIED_H

#include "statemachine/base/report.h"

/* Both replace an earlier mark. The directory must exist. */
[[nodiscard]] int unverified_mark(const char *data_dir, struct fault *fault);
[[nodiscard]] int unverified_mark_failed(const char *data_dir, const char *cause,
                                         struct fault *fault);

[[nodiscard]] int unverified_clear(const char *data_dir, struct fault *fault);

/* Whether there is a mark. A mark that cannot be read counts too. `cause` is empty unless the
 * verification has failed. */
bool unverified_read(const char *data_dir, struct fault *cause);

/* A snapshot carries the mark behind the store's last page, where every release ignores it. The
 * sender appends it to the copy in `fd`, on any thread. The receiver looks for it before it opens
 * the copy in `folder`, and marks its own directory once it accepts the copy. */
[[nodiscard]] int unverified_send(const char *data_dir, int fd, struct fault *fault);
[[nodiscard]] int unverified_receive(const char *folder, bool *marked, struct fault *fault);

#endif
