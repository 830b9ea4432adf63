/* What a damaged state file does to a process that has it mapped: LMDB follows what its pages say,
 * and a page behind the end of the file, or on a failing disk, is SIGBUS or SIGSEGV. So is some
 * damage to a record's header, in LMDB's own code.
 *
 * Guarantee: such a node ends at once with EXIT_FATAL and a last line that names the file and the
 * remedy. A signal that has nothing to do with the state ends it as ever.
 * If the main loop was applying a command, a last line names it: after a failed assertion, a bad
 * address, or the watchdog's SIGABRT. */
#ifndef FLORIN_CRASH_H
#define FLORIN_CRASH_H

#include <signal.h>

#include "statemachine/types/log_position.h"

/* The handler finds this by the signal stack of its thread, whose size marks it as ours. */
struct crash_watch {
    char stack[(64 << 10) + 48];
    stack_t previous;
    struct log_position applying; /* its command is empty between commands */
};

/* At start, before other threads. */
void crash_install(void);

/* On the loop thread, around the loop. Borrows the watch meanwhile. */
void crash_watch_begin(struct crash_watch *watch);
void crash_watch_end(const struct crash_watch *watch);

#endif
