/* `recover --archive`: whether the archive has entries that a survivor lacks. One thread. */
#ifndef FLORIN_RECOVER_ARCHIVE_H
#define FLORIN_RECOVER_ARCHIVE_H

#include <stdint.h>

#include "statemachine/base/report.h"

/* The newest entry that an archive has of a cluster. It was committed. */
struct archive_end {
    uint64_t index;
    uint64_t term; /* 0 if a base backup ends the history, or the archive has none of the cluster */
};

/* `cluster` has its generation; `identity` may be NULL. Returns 0, or -1 with the fault, also if
 * the archive is of a later generation or of another cluster. */
int recover_read_archive(const char *dir, const char *identity, const char *cluster,
                         struct archive_end *end, struct fault *fault);

#endif
