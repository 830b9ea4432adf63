/* Ends the process; fatal.h has the contract.
 *
 * A replica that continued after a fatal error, such as a failed read while it applies a command,
 * could diverge from the others. So node_fatal ends the process at once. Nothing is flushed and no
 * checkpoint is written, because the state in memory may be wrong. That loses no acknowledged
 * command: each is in the Raft log, which the next start replays.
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
