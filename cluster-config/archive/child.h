/* Runs another program and turns its failure into a fault. Any thread; a struct belongs to one. */
#ifndef FLORIN_ARCHIVE_CHILD_H
#define FLORIN_ARCHIVE_CHILD_H

#include <stdbool.h>
#include <sys/types.h>

#include "statemachine/base/report.h"

enum { CHILD_MESSAGE_BYTES = 340 }; /* age ends with 90 bytes of advice, which is dropped */

struct child {
    const char *name; /* for messages */
    pid_t pid;
    int messages; /* a memory file with its standard error */
};

/* Starts argv[0] from PATH. `in` and `out` stay the caller's; -1 stands for no input, and for
 * output that joins the messages. Returns 0, after which child_wait must follow, or -1. */
int child_start(struct child *c, const char *name, const char *const *argv, int in, int out,
                struct fault *fault);

/* The same with these variables in place of the caller's. */
int child_start_with(struct child *c, const char *name, const char *const *argv,
                     char *const *environment, int in, int out, struct fault *fault);

/* Waits for up to `ms`. child_wait must still follow. */
bool child_ends_within(const struct child *c, unsigned ms);

/* The end of what it has written so far, on one line. */
void child_last_messages(const struct child *c, char text[static CHILD_MESSAGE_BYTES + 1]);

/* Returns 0 if it exited with 0. Otherwise -1, and the fault ends with its last messages. */
int child_wait(struct child *c, struct fault *fault);

#endif
