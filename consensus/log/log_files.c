/* Finds the segments that hold the log from a given entry on, by reading only their headers.
 *
 * A segment's header gives the log's next index at the time when the segment was made. An older
 * segment may still contain records with that index or a higher one, but those records are
 * superseded. A reader that starts at that index therefore needs no older segment. */
#include "consensus/log/log_private.h"

#include <stdlib.h>
#include <sys/param.h>

#include "consensus/os/disk_io.h"

uint64_t log_segment_begins_at(struct disk *disk, const struct manifest *manifest, uint64_t number)
{
    uint8_t sector[SEGMENT_HEADER] = {0};
    char name[DISK_NAME_MAX];
    struct segment_header header;
    struct fault ignored;
    size_t got;

    segment_name(number, name);
    const int handle = disk->open(disk->impl, name, 0);

    if (handle < 0) {
        return 0;
    }
    const int rv = disk_read_upto(disk, handle, name, sector, sizeof sector, 0, &got, &ignored);

    disk->close(disk->impl, handle);
    if (rv != 0 || segment_header_decode(sector, &header) != SEGMENT_OK) {
        return 0;
    }
    const bool counts =
        header.restart ? number == manifest->first_segment : number >= manifest->first_segment;

    return counts && header.number == number ? header.next_index : 0;
}

size_t log_segments_before(struct disk *disk, const struct manifest *manifest,
                           const struct log_numbers *numbers, uint64_t index)
{
    const uint64_t needed = MIN(index, manifest->snapshot.index);

    for (size_t i = numbers->n; needed > 0 && i-- > 0;) {
        const uint64_t begins = log_segment_begins_at(disk, manifest, numbers->base[i]);

        if (begins != 0 && begins <= needed) {
            return i;
        }
    }
    return 0;
}

struct listing {
    uint64_t first_segment;
    void (*each)(void *context, const char *name);
    void *context;
};

static void pass_on_if_needed(void *context, const char *name)
{
    const struct listing *l = context;
    uint64_t number;

    if (!segment_name_parse(name, &number) || number >= l->first_segment) {
        l->each(l->context, name);
    }
}

int log_files(struct disk *disk, uint64_t index, void (*each)(void *context, const char *name),
              void *context, struct fault *fault)
{
    struct listing listing = {.each = each, .context = context};
    struct log_numbers numbers = {0};
    struct manifest manifest;
    bool found;

    manifest_init(&manifest);
    const bool failed = manifest_read(disk, &manifest, &found, fault) != 0 ||
                        log_numbers_list(&numbers, disk, fault) != 0;

    if (!failed && numbers.n > 0) {
        listing.first_segment = numbers.base[log_segments_before(disk, &manifest, &numbers, index)];
    }
    manifest_release(&manifest);
    free(numbers.base);
    if (failed) {
        return -1;
    }
    const int rv = disk->list(disk->impl, pass_on_if_needed, &listing);

    return rv == 0 ? 0 : disk_fault(fault, disk, "listing", ".", rv);
}
