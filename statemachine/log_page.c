/* Encodes and decodes a page of committed Raft entries; log_page.h has the contract.
 *
 * An archiver copies the log in this form, so that an archive does not depend on the Raft library's
 * files. A page has only committed entries, so no later leader can replace what was archived. It
 * includes the entries without commands, so that a gap in the indexes always means a loss.
 *
 * log_page_decode checks the whole page before any entry is used, but does not decode the
 * commands. */
#include "statemachine/log_page.h"

#include "statemachine/base/id.h"

enum { MAGIC_BYTES = 8, COUNT_AT = MAGIC_BYTES + 4 };
static const char magic[MAGIC_BYTES + 1] = "florlog\n";

void log_page_begin(struct bytes *out, const struct log_page *page)
{
    char cluster_id[LOG_PAGE_CLUSTER_MAX] = {0};

    memcpy(cluster_id, page->cluster_id, strnlen(page->cluster_id, sizeof cluster_id));
    bytes_clear(out);
    bytes_append(out, magic, MAGIC_BYTES);
    bytes_append_u32(out, LOG_PAGE_VERSION);
    bytes_append_u32(out, 0);
    bytes_append(out, cluster_id, sizeof cluster_id);
    bytes_append_u64(out, page->after);
    bytes_append_u64(out, page->commit_index);
    bytes_append_u64(out, page->current | (uint64_t)page->drill << 8); /* six bytes are reserved */
}

void log_page_append(struct bytes *out, const struct log_page_entry *entry)
{
    bytes_append_u64(out, entry->index);
    bytes_append_u64(out, entry->term);
    bytes_append_u32(out, (uint32_t)entry->payload.len);
    bytes_append(out, entry->payload.base, entry->payload.len);
    store_le32(out->base + COUNT_AT, load_le32(out->base + COUNT_AT) + 1);
}

bool log_page_next(struct cursor *entries, struct log_page_entry *entry)
{
    if (entries->left == 0) {
        return false;
    }
    entry->index = cursor_u64(entries);
    entry->term = cursor_u64(entries);
    entry->payload.len = cursor_u32(entries);
    entry->payload.base = (const char *)cursor_take(entries, entry->payload.len);
    return !entries->failed;
}

static int decode_header(struct cursor *in, struct log_page *page, struct fault *fault)
{
    if (in->left < LOG_PAGE_HEADER_BYTES ||
        memcmp(cursor_take(in, MAGIC_BYTES), magic, MAGIC_BYTES) != 0) {
        return fault_set(fault, "not a Florin log page");
    }
    uint32_t version = cursor_u32(in);

    if (version != LOG_PAGE_VERSION) {
        return fault_set(fault,
                         "the log page has format %u, but this program reads format %d; use a "
                         "newer version of Florin",
                         version, LOG_PAGE_VERSION);
    }
    *page = (struct log_page){.count = cursor_u32(in)};
    cursor_copy(in, page->cluster_id, LOG_PAGE_CLUSTER_MAX);
    page->after = cursor_u64(in);
    page->commit_index = cursor_u64(in);
    uint64_t flags = cursor_u64(in);
    page->current = (flags & 0xff) != 0;
    page->drill = (flags & 0xff00) != 0;
    return id_valid(slice_of(page->cluster_id))
               ? 0
               : fault_set(fault, "the log page has an invalid cluster id");
}

static int check_entries(struct cursor in, const struct log_page *page, struct fault *fault)
{
    struct log_page_entry entry, previous = {.index = page->after, .term = 1};

    for (uint32_t i = 0; i < page->count; i++) {
        if (!log_page_next(&in, &entry)) {
            return fault_set(fault, "the log page is truncated after entry %llu",
                             (unsigned long long)previous.index);
        }
        if (previous.index >= page->commit_index || entry.index != previous.index + 1 ||
            entry.term < previous.term || entry.payload.len > LOG_PAGE_PAYLOAD_MAX) {
            return fault_set(fault, "the log page has an invalid entry after entry %llu",
                             (unsigned long long)previous.index);
        }
        previous = entry;
    }
    return in.left == 0 ? 0 : fault_set(fault, "the log page has data after its last entry");
}

int log_page_decode(struct slice data, struct log_page *page, struct cursor *entries,
                    struct fault *fault)
{
    *entries = cursor_of(data.base, data.len);
    return decode_header(entries, page, fault) == 0 ? check_entries(*entries, page, fault) : -1;
}
