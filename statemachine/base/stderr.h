/* Standard error, for a process that must go on although nobody reads its log. */
#ifndef FLORIN_STDERR_H
#define FLORIN_STDERR_H

#include <stdbool.h>
#include <stddef.h>

/* Writes a line of at most PIPE_BUF bytes at once, or returns false. Any thread. */
bool stderr_try(const char *line, size_t len);

/* For the last line of a process: waits up to a second until standard error has room for it.
 * Safe in a signal handler. */
bool stderr_await(void);

#endif
