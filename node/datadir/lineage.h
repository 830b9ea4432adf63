/* The file `generation` in a node's log directory: the generation of its data (generation.h), and
 * the one that has replaced it. One thread at a time. Functions return 0, or -1 with the fault. */
#ifndef FLORIN_LINEAGE_H
#define FLORIN_LINEAGE_H

#include "consensus/os/disk.h"
#include "statemachine/base/generation.h"
#include "statemachine/base/report.h"

struct lineage {
    uint64_t generation;
    uint64_t successor; /* 0: it has heard of none */
};

/* Replaces the file atomically and durably. */
int lineage_write(struct disk *disk, struct lineage lineage, struct fault *fault);

/* Without the file, *lineage is all zero. */
int lineage_read(struct disk *disk, struct lineage *lineage, struct fault *fault);

static inline uint64_t lineage_latest(struct lineage lineage)
{
    return lineage.successor != 0 ? lineage.successor : lineage.generation;
}

#endif
