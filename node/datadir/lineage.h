/* A node's lineage: the generation of its data (statemachine/base/generation.h), and the generation
 * that has replaced it, if any. Both are in the file `generation` in the node's log directory. They
 * keep a node from before a restore or recovery from working with the nodes from after it.
 *
 * The file `committed` beside it says that a majority of the generation's voters has committed an
 * entry. Only such a generation stops the nodes of earlier ones, so a restore by mistake cannot
 * stop a running cluster before a majority of the restored voters has started.
 *
 * One thread at a time. Functions return 0, or -1 with the fault. */
#ifndef FLORIN_LINEAGE_H
#define FLORIN_LINEAGE_H

#include "consensus/os/disk.h"
#include "statemachine/base/generation.h"
#include "statemachine/base/report.h"

struct lineage {
    uint64_t generation;
    uint64_t successor; /* 0: the node has heard of none */
    bool committed;     /* as far as this node knows; always in generation 0 */
};

/* Replaces the file `generation` atomically and durably. */
[[nodiscard]] int lineage_write(struct disk *disk, struct lineage lineage, struct fault *fault);

/* Without the files, the generation is 0. */
[[nodiscard]] int lineage_read(struct disk *disk, struct lineage *lineage, struct fault *fault);

/* Sets `committed`, durably, once the state has applied the generation's first entry. That entry
 * writes the cluster's name, with its generation, into the state. Pass the name that the state has
 * now as `owner` (the field `cluster` of struct reopening). After a failure, `committed` is set
 * only in memory. */
[[nodiscard]] int lineage_observe(struct disk *disk, struct lineage *lineage, const char *owner,
                                  struct fault *fault);

static inline uint64_t lineage_latest(struct lineage lineage)
{
    return lineage.successor != 0 ? lineage.successor : lineage.generation;
}

#endif
