/* Handles the content of an archive's segment: consecutive log pages; segment.h has the contract.
 *
 * A restore chooses segments by their paths, but a file can be renamed, or copied into another
 * history. So a segment also states its history and its entries inside, and segment_open
 * compares those with the path.
 *
 * segment_open checks every page before the first entry is read. A replay therefore never
 * applies a part of a truncated segment, and segment_next needs no error result. */
#include "cluster-config/archive/segment.h"

#include <inttypes.h>

#include "consensus/submit.h"

#define MAGIC "florarc\n"

enum { MAGIC_BYTES = sizeof MAGIC - 1, VERSION = 1 };

void segment_begin(struct bytes *out, const char *history)
{
    bytes_clear(out);
    bytes_append(out, MAGIC, MAGIC_BYTES);
    bytes_append_u32(out, VERSION);
    segment_append(out, slice_of(history));
}

void segment_append(struct bytes *out, struct slice page)
{
    frame_append(out, page.base, page.len);
}

static int check_pages(struct cursor pages, const struct archive_file *file, struct fault *fault)
{
    uint64_t first = 0, last = 0;

    while (pages.left > 0) {
        struct cursor entries;
        struct log_page page;
        struct slice data;

        if (!frame_next(&pages, &data)) {
            return fault_set(fault, "it is truncated");
        }
        if (log_page_decode(data, &page, &entries, fault) != 0) {
            return -1;
        }
        if (first > 0 && page.after != last) {
            return fault_set(fault, "its entries are out of order after entry %" PRIu64, last);
        }
        if (first == 0) {
            first = page.after + 1;
        }
        last = page.after + page.count;
    }
    if (first != file->first || last != file->last) {
        return fault_set(fault, "it is misplaced: it holds entries %" PRIu64 " to %" PRIu64, first,
                         last);
    }
    return 0;
}

int segment_open(struct segment_reader *reader, struct slice data, const struct archive_file *file,
                 struct fault *fault)
{
    struct cursor in = cursor_of(data.base, data.len);
    const void *magic = cursor_take(&in, MAGIC_BYTES);
    uint32_t version = cursor_u32(&in);
    struct slice history;

    if (in.failed || memcmp(magic, MAGIC, MAGIC_BYTES) != 0) {
        return fault_set(fault, "it is not a segment");
    }
    if (version != VERSION) {
        return fault_set(fault, "it has format %" PRIu32 "; use a newer version of Florin",
                         version);
    }
    if (!frame_next(&in, &history) || !slice_is(history, file->history)) {
        return fault_set(fault, "it belongs to another history");
    }
    *reader = (struct segment_reader){.pages = in};
    return check_pages(in, file, fault);
}

bool segment_next(struct segment_reader *reader, struct log_page_entry *entry)
{
    struct log_page page;
    struct fault ignored;
    struct slice data;

    while (!log_page_next(&reader->entries, entry)) {
        if (!frame_next(&reader->pages, &data) ||
            log_page_decode(data, &page, &reader->entries, &ignored) != 0) {
            return false;
        }
    }
    return true;
}
