/* gcov saves its counters only in exit(). counters.c and kill.c save them at other ends too. */
#ifndef FLORIN_COVERAGE_COUNTERS_H
#define FLORIN_COVERAGE_COUNTERS_H

#include <signal.h>

/* At this signal, a program that links counters.c saves its counters and dies of SIGKILL. */
#define SIGNAL_SAVE_AND_DIE SIGRTMAX

#endif
