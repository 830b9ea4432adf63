/* A page of committed Raft entries: the response of GET /v1/log, and what an archive replays.
 *
 * Format: docs/internals/formats.md. A page has no checksum of its own. Pure; any thread. */
#ifndef FLORIN_LOG_PAGE_H
#define FLORIN_LOG_PAGE_H

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

enum {
    LOG_PAGE_VERSION = 1,
    LOG_PAGE_CLUSTER_MAX = 64,
    LOG_PAGE_HEADER_BYTES = 104,
    LOG_PAGE_ENTRY_HEADER_BYTES = 20,
    LOG_PAGE_PAYLOAD_MAX = 1 << 20,
    LOG_PAGE_BYTES_MAX = 4 << 20, /* of a page that a node sends */
};

struct log_page {
    char cluster_id[LOG_PAGE_CLUSTER_MAX + 1];
    uint32_t count;
    uint64_t after;        /* the entries have the indexes after + 1 to after + count */
    uint64_t commit_index; /* the last entry that the node can serve; it may be below `after` */
    bool current;          /* the node has what its leader had committed a moment ago */
    bool drill;            /* the cluster is a practice copy */
};

struct log_page_entry {
    uint64_t index;
    uint64_t term;
    /* A command entry (consensus/replica/entry.h). Empty for barriers and membership changes. */
    struct slice payload;
};

/* Starts a page without entries in `out`, which is cleared first. Ignores page->count. */
void log_page_begin(struct bytes *out, const struct log_page *page);

/* Appends an entry to the page in `out`, and counts it in the header. */
void log_page_append(struct bytes *out, const struct log_page_entry *entry);

/* Checks a whole page: its indexes are consecutive and committed, its terms never fall, and nothing
 * follows its last entry. On 0, *entries borrows `data` and is ready for log_page_next. */
[[nodiscard]] int log_page_decode(struct slice data, struct log_page *page, struct cursor *entries,
                                  struct fault *fault);

/* Takes the next entry, whose payload borrows the page. False at the end. */
bool log_page_next(struct cursor *entries, struct log_page_entry *entry);

#endif
