/* A replica that continued after a failed read or write could diverge from the others, so such an
 * error ends the process at once. Nothing is flushed and no checkpoint is written, because the
 * state in memory may be wrong. That loses no acknowledged command: each is in the Raft log, which
 * the next start replays.
 *
 * The exit codes tell a supervisor whether a restart can help. `florind --help` explains each. */
#include "node/os/fatal.h"

#include <unistd.h>

#include "node/os/logfmt.h"

void node_fatal(void *node, const struct fault *fault)
{
    (void)node;
    logfmt_fatal("node", fault);
    _exit(EXIT_FATAL); /* no clean-up, because the state in memory may be wrong */
}
