/* Runs another program and turns its failure into a fault. Any thread; a struct belongs to one. */
#ifndef FLORIN_ARCHIVE_CHILD_H
#define FLORIN_ARCHIVE_CHILD_H

#include <sys/types.h>

#include "statemachine/base/report.h"

struct child {
    const char *name; /* for messages */
    pid_t pid;
    int messages; /* a memory file with its standard error */
};

/* Starts argv[0] from PATH. `in` and `out` stay the caller's; -1 stands for no input, and for
 * output that joins the messages. Returns 0, after which child_wait must follow, or -1. */
int child_start(struct child *c, const char *name, const char *const *argv, int in, int out,
                struct fault *fault);

/* Returns 0 if it exited with 0. Otherwise -1, and the fault ends with its last messages. */
int child_wait(struct child *c, struct fault *fault);

#endif
