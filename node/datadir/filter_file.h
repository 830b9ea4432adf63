/* The file `state/filter`, which holds the saved filter of ids (statemachine/saved_filter.h). Reads
 * and writes drop the file's pages from the page cache, because the filter itself is in memory. Any
 * thread. */
#ifndef FLORIN_FILTER_FILE_H
#define FLORIN_FILTER_FILE_H

#include "consensus/os/pace.h"
#include "statemachine/machine.h"

#define FILTER_FILE "filter"
/* The previous copy, which the next save overwrites. It is reused and not deleted, because freeing
 * gigabytes at once would stall the log's syncs. */
#define FILTER_FILE_SPARE "filter.spare"

/* A read_filter for struct machine_options. `data_dir` is a string. */
bool filter_file_read(void *data_dir, uint64_t offset, void *data, size_t len);

/* Replaces the file atomically, and yields to bets while it writes. Returns 1 when the file is in
 * place, 0 if *stop became true, or -1 with the fault. */
[[nodiscard]] int filter_file_save(const char *data_dir, struct machine *m,
                                   const struct pressure *pressure, const atomic_bool *stop,
                                   struct fault *fault);

#endif
