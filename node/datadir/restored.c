/* Keeps the file `restored`, which says how a restore or recovery made this node.
 *
 * The file has what the replicated state cannot always say: the cluster and point that the node
 * came from, whether it is a drill copy, and whether it is closed below feature level 3. It belongs
 * to this node alone, so a node that joins later does not get it.
 *
 * The file has a checksum, and a damaged one is an error. Taking it for a missing file could open a
 * closed node, or let a drill copy call production. */
#include "node/datadir/restored.h"

#include "consensus/log/sealed.h"

static const char file_name[] = "restored";

int restored_write(struct disk *disk, const struct restoration *r, struct fault *fault)
{
    struct bytes body;
    int rv;

    bytes_init(&body);
    restoration_encode(r, &body);
    rv = sealed_write(disk, file_name, SEALED_RESTORED, &body, fault);
    bytes_release(&body);
    return rv;
}

int restored_read(struct disk *disk, struct restoration *r, struct fault *fault)
{
    struct bytes body;
    bool found;
    int rv;

    *r = (struct restoration){0};
    bytes_init(&body);
    rv = sealed_read(disk, file_name, SEALED_RESTORED, &body, &found, fault);
    if (rv == 0 && found && !restoration_decode(slice_of_bytes(&body), r)) {
        rv = fault_set(fault, "%s/%s has invalid fields; restore this node again",
                       disk->where(disk->impl), file_name);
    }
    bytes_release(&body);
    return rv;
}
