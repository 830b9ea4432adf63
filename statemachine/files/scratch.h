/* Temporary disk space for data that need not fit in memory. Never used by apply.
 *
 * Files are created in the first of $SQLITE_TMPDIR, $TMPDIR and /var/tmp that is writable, or else
 * in /tmp. They have no name, so they disappear when closed or when the process dies. Any
 * thread. */
#ifndef FLORIN_SCRATCH_H
#define FLORIN_SCRATCH_H

#include <stdio.h>

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

/* For libraries that create their own files. */
const char *scratch_directory(void);

/* An empty file for reading and writing, or NULL. */
FILE *scratch_open(struct fault *fault);

/* Adds `bytes` to *used, the caller's running total. The ledger may share the disk, so after every
 * 16 MiB this checks the free space. It returns -1 if that total could not double and still leave
 * 2 GiB free. */
[[nodiscard]] int scratch_account(uint64_t *used, size_t bytes, struct fault *fault);

/* scratch_account, then fwrite. 0 or -1. */
[[nodiscard]] int scratch_write(FILE *file, uint64_t *used, struct slice data, struct fault *fault);

#endif
