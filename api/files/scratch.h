/* Temporary disk space for data that need not fit in memory. Never used by apply.
 *
 * Files are created in $TMPDIR, /var/tmp or /tmp, whichever is writable first. They have no name,
 * so they disappear when closed or when the process dies. Any thread. */
#ifndef FLORIN_SCRATCH_H
#define FLORIN_SCRATCH_H

#include <stdio.h>

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

/* For libraries that create their own files. */
const char *scratch_directory(void);

/* An empty file for reading and writing, or NULL. */
FILE *scratch_open(struct fault *fault);

/* Adds `bytes` to *used. A job that has grown large fails (-1) unless it can double and still leave
 * a reserve, because the ledger may share the disk. */
int scratch_account(uint64_t *used, size_t bytes, struct fault *fault);

/* scratch_account, then fwrite. 0 or -1. */
int scratch_write(FILE *file, uint64_t *used, struct slice data, struct fault *fault);

#endif
