/* How the process ends. */
#ifndef FLORIN_FATAL_H
#define FLORIN_FATAL_H

#include "statemachine/base/report.h"

/* Exit codes of florind. */
enum {
    EXIT_DISK_STALL = 1,
    EXIT_CONFIG = 2,
    EXIT_REMOVED = 3,
    EXIT_LOST_ENTRIES = 4,
    EXIT_FATAL = 70,
};

/* Logs the error and exits with EXIT_FATAL. Any thread; `node` is ignored. */
[[noreturn]] void node_fatal(void *node, const struct fault *fault);

#endif
