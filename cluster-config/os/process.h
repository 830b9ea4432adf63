/* Watches and signals a child process together with its descendants. The child gets no process
 * group of its own, so that it can prompt at the caller's terminal and receives the caller's
 * interrupts. The descendants are therefore found through /proc. Any thread. */
#ifndef FLORIN_CLUSTER_CONFIG_PROCESS_H
#define FLORIN_CLUSTER_CONFIG_PROCESS_H

#include <stdint.h>
#include <sys/types.h>

/* Waits until the child ends, or for about `ms`. If it returns true, the child is reaped, and
 * *status is waitpid's. It also returns true if waitpid fails, and then leaves *status
 * unchanged. */
bool process_ends_within(pid_t child, unsigned ms, int *status);

/* Sends `signal`, unless that is 0, to the process and the descendants that it finds. Returns the
 * sum of their counters in /proc/PID/io. A caller compares two sums to see whether there was
 * progress. */
uint64_t process_visit(pid_t pid, int signal);

#endif
