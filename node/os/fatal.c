#include "node/os/fatal.h"

#include <unistd.h>

#include "node/os/logfmt.h"

void node_fatal(void *node, const struct fault *fault)
{
    (void)node;
    logfmt_fatal("node", fault);
    _exit(EXIT_FATAL); /* no clean-up, because the state in memory may be wrong */
}
