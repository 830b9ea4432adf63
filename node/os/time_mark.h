/* A point in time that survives restarts, as the modification time of an empty file.
 *
 * It is for monitoring only: the file is not synced, and errors are ignored. Any thread. */
#ifndef FLORIN_TIME_MARK_H
#define FLORIN_TIME_MARK_H

#include <limits.h>
#include <stdatomic.h>
#include <stdint.h>

struct time_mark {
    atomic_uint_fast64_t unix_ms; /* 0: never set */
    atomic_uint_fast64_t saved_ms;
    char path[PATH_MAX];
};

void time_mark_load(struct time_mark *m, const char *directory, const char *name);

/* Sets the time in memory. To save writes, the file is updated only if the time has gone back, or
 * has advanced by `tolerance_ms` or more. */
void time_mark_set(struct time_mark *m, uint64_t unix_ms, uint64_t tolerance_ms);

#endif
