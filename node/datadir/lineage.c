#include "node/datadir/lineage.h"

#include "consensus/log/sealed.h"

static const char file_name[] = "generation";

int lineage_write(struct disk *disk, struct lineage lineage, struct fault *fault)
{
    struct bytes body = {0};

    bytes_append_u64(&body, lineage.generation);
    bytes_append_u64(&body, lineage.successor);
    int rv = sealed_write(disk, file_name, SEALED_GENERATION, &body, fault);

    bytes_release(&body);
    return rv;
}

int lineage_read(struct disk *disk, struct lineage *lineage, struct fault *fault)
{
    struct bytes body = {0};
    bool found = false;
    int rv = sealed_read(disk, file_name, SEALED_GENERATION, &body, &found, fault);
    struct cursor in = cursor_of(body.base, body.len);

    lineage->generation = cursor_u64(&in);
    lineage->successor = cursor_u64(&in);
    if (rv == 0 && found && (in.failed || in.left != 0)) {
        rv = fault_set(fault, "%s/%s has invalid fields; check the disk and replace this node",
                       disk->where(disk->impl), file_name);
    }
    bytes_release(&body);
    return rv;
}
