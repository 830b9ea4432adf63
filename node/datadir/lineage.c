/* Keeps the files that name a node's generation, and the generation that has replaced it.
 *
 * Both files have a checksum, and a damaged one is an error. Taking it for a missing file would put
 * the node in generation 0, and forget that the node was replaced. The file `committed` names its
 * generation, so it stops counting when the generation changes.
 *
 * A node learns of its successor from a peer (node/runtime/succession.h), or from an operator's
 * `recover --replaced-by`. That command takes the operator's word that the generation has
 * committed. A node that learns of its successor in neither way still starts. */
#include "node/datadir/lineage.h"

#include "consensus/log/sealed.h"

/* `committed` is a file of its own, in the same format, because earlier releases accept no further
 * field in `generation`. */
static const char generation_file[] = "generation", committed_file[] = "committed";

static int write_file(struct disk *disk, const char *name, struct lineage lineage,
                      struct fault *fault)
{
    struct bytes body = {0};

    bytes_append_u64(&body, lineage.generation);
    bytes_append_u64(&body, lineage.successor);
    int rv = sealed_write(disk, name, SEALED_GENERATION, &body, fault);

    bytes_release(&body);
    return rv;
}

static int read_file(struct disk *disk, const char *name, struct lineage *lineage,
                     struct fault *fault)
{
    struct bytes body = {0};
    bool found = false;
    int rv = sealed_read(disk, name, SEALED_GENERATION, &body, &found, fault);
    struct cursor in = cursor_of(body.base, body.len);

    lineage->generation = cursor_u64(&in);
    lineage->successor = cursor_u64(&in);
    if (rv == 0 && found && (in.failed || in.left != 0)) {
        rv = fault_set(fault, "%s/%s has invalid fields; check the disk and replace this node",
                       disk->where(disk->impl), name);
    }
    bytes_release(&body);
    return rv;
}

int lineage_write(struct disk *disk, struct lineage lineage, struct fault *fault)
{
    return write_file(disk, generation_file, lineage, fault);
}

int lineage_read(struct disk *disk, struct lineage *lineage, struct fault *fault)
{
    struct lineage committed;

    if (read_file(disk, generation_file, lineage, fault) != 0 ||
        read_file(disk, committed_file, &committed, fault) != 0) {
        return -1;
    }
    lineage->committed = committed.generation == lineage->generation;
    return 0;
}

int lineage_observe(struct disk *disk, struct lineage *lineage, const char *owner,
                    struct fault *fault)
{
    if (lineage->committed || generation_of(slice_of(owner)) != lineage->generation) {
        return 0;
    }
    lineage->committed = true;
    return write_file(disk, committed_file, *lineage, fault);
}
