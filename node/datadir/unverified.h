/* The file `unverified` in a data directory: nobody has recomputed the books of this node's state.
 *
 * It is empty while that verification is pending, and holds the cause once it has failed. Write it
 * before the node can start with such a state. One thread at a time. Functions that return int
 * give 0 when the change is durable, or -1 with the fault. */
#ifndef FLORIN_UNVERIFIED_H
#define FLORIN_UNVERIFIED_H

#include <stdbool.h>

#include "statemachine/base/report.h"

/* Both replace an earlier mark. The directory must exist. */
int unverified_mark(const char *data_dir, struct fault *fault);
int unverified_mark_failed(const char *data_dir, const char *cause, struct fault *fault);

int unverified_clear(const char *data_dir, struct fault *fault);

/* Whether there is a mark; one that cannot be read counts. `cause` is empty unless it failed. */
bool unverified_read(const char *data_dir, struct fault *cause);

/* A snapshot carries the mark behind the store's last page, where every release ignores it. The
 * sender appends it to the copy in `fd`, on any thread. The receiver looks for it before it opens
 * the copy in `folder`, and marks its own directory once it accepts the copy. */
int unverified_send(const char *data_dir, int fd, struct fault *fault);
int unverified_receive(const char *folder, bool *marked, struct fault *fault);

#endif
