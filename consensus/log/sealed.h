/* Small files of a few fields, replaced whole or not at all.
 *
 * Guarantee: a file is what the last sealed_write that returned 0 put there, or damage is reported.
 * How: written under a temporary name, synced, renamed, the folder synced. A checksum over all of
 * it, a kind and a version stand in front. One thread at a time for each name. */
#ifndef FLORIN_SEALED_H
#define FLORIN_SEALED_H

#include "consensus/os/disk.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

enum { SEALED_BYTES_MAX = (1 << 20) + 4096 };

/* What a file is, so that none is taken for another. */
enum sealed_kind {
    SEALED_IDENTITY = 1,
    SEALED_SNAPSHOT = 2,
    SEALED_BIRTHS = 3,
    SEALED_RESTORED = 4,
    SEALED_GENERATION = 5,
};

int sealed_write(struct disk *disk, const char *name, enum sealed_kind kind,
                 const struct bytes *body, struct fault *fault);

/* Reads and checks; the body goes to *body (initialized). *found is false when there is none. */
int sealed_read(struct disk *disk, const char *name, enum sealed_kind kind, struct bytes *body,
                bool *found, struct fault *fault);

#endif
