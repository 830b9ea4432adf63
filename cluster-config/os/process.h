/* A child process together with its descendants. They stay in the caller's process group, so that
 * they can ask at its terminal and get its interrupts. Any thread. */
#ifndef FLORIN_CLUSTER_CONFIG_PROCESS_H
#define FLORIN_CLUSTER_CONFIG_PROCESS_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Waits for about `ms`. If it returns true, the child is reaped, and *status is waitpid's. */
bool process_ends_within(pid_t child, unsigned ms, int *status);

/* Sends `signal`, unless that is 0, to the process and its descendants. Returns a number that
 * changes whenever one of them reads or writes. */
uint64_t process_visit(pid_t pid, int signal);

#endif
