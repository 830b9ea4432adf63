/* The file `state/filter`, which holds the saved filter of ids (statemachine/saved_filter.h). It
 * stays out of the page cache, because the filter is in memory. Any thread. */
#ifndef FLORIN_FILTER_FILE_H
#define FLORIN_FILTER_FILE_H

#include "consensus/os/pace.h"
#include "statemachine/machine.h"

#define FILTER_FILE "filter"
/* The copy before the last, which the next one overwrites: freeing gigabytes would stall syncs. */
#define FILTER_FILE_SPARE "filter.spare"

/* As read_filter of machine_options. `data_dir` is a string. */
bool filter_file_read(void *data_dir, uint64_t offset, void *data, size_t len);

/* Replaces the file in one step, and yields to bets. Returns 1, 0 if *stop became true, or -1. */
int filter_file_save(const char *data_dir, struct machine *m, const struct pressure *pressure,
                     const atomic_bool *stop, struct fault *fault);

#endif
