/* The content of a segment: consecutive log pages as the nodes sent them, under the name of their
 * history. Format: docs/internals/formats.md. Pure; any thread. */
#ifndef FLORIN_ARCHIVE_SEGMENT_H
#define FLORIN_ARCHIVE_SEGMENT_H

#include "cluster-config/archive/layout.h"
#include "statemachine/log_page.h"

enum {
    SEGMENT_BYTES_FULL = 16 << 20, /* a segment of at least this size gets no further page */
    SEGMENT_BYTES_MAX = SEGMENT_BYTES_FULL + 2 * LOG_PAGE_BYTES_MAX,
};

/* Clears `out` and writes the header. */
void segment_begin(struct bytes *out, const char *history);
void segment_append(struct bytes *out, struct slice page);

struct segment_reader {
    struct cursor pages, entries;
};

/* Checks that `data` is a whole segment, with the history and the entries that the file's name
 * gives. Returns 0 with a reader that borrows `data`, or -1 with the fault. */
[[nodiscard]] int segment_open(struct segment_reader *reader, struct slice data,
                               const struct archive_file *file, struct fault *fault);

/* Reads the next log entry, which borrows from the segment's data. Returns false at the end. */
bool segment_next(struct segment_reader *reader, struct log_page_entry *entry);

#endif
