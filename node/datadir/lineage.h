/* The file `generation` in a node's log directory: the generation of its data (generation.h), and
 * the one that has replaced it. The file `committed` beside it says that a majority of the
 * generation's voters has committed an entry. One thread at a time. Functions return 0, or -1 with
 * the fault. */
#ifndef FLORIN_LINEAGE_H
#define FLORIN_LINEAGE_H

#include "consensus/os/disk.h"
#include "statemachine/base/generation.h"
#include "statemachine/base/report.h"

struct lineage {
    uint64_t generation;
    uint64_t successor; /* 0: it has heard of none */
    bool committed;     /* as far as this node knows; always in generation 0 */
};

/* Replaces the file `generation` atomically and durably. */
int lineage_write(struct disk *disk, struct lineage lineage, struct fault *fault);

/* Without the files, the generation is 0. */
int lineage_read(struct disk *disk, struct lineage *lineage, struct fault *fault);

/* Sets `committed`, durably, once the state has applied the generation's first entry. `owner` is
 * the cluster in the state's struct reopening. After a failure it is set only in memory. */
int lineage_observe(struct disk *disk, struct lineage *lineage, const char *owner,
                    struct fault *fault);

static inline uint64_t lineage_latest(struct lineage lineage)
{
    return lineage.successor != 0 ? lineage.successor : lineage.generation;
}

#endif
