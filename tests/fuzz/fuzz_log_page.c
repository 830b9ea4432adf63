/* Log pages: any input is rejected with a reason, or encodes again to the same entries. */
#include <stdlib.h>

#include "statemachine/log_page.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len);

static void must(bool holds)
{
    if (!holds) {
        abort();
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
    struct log_page page, again;
    struct log_page_entry entry;
    struct cursor entries;
    struct fault fault = {""};
    struct bytes out = {0};

    if (log_page_decode((struct slice){(const char *)data, len}, &page, &entries, &fault) != 0) {
        must(fault.text[0] != '\0');
        return 0;
    }
    log_page_begin(&out, &page);
    for (uint64_t index = page.after; log_page_next(&entries, &entry);) {
        must(entry.index == ++index && index <= page.commit_index);
        log_page_append(&out, &entry);
    }
    must(log_page_decode(slice_of_bytes(&out), &again, &entries, &fault) == 0);
    must(again.count == page.count && again.after == page.after &&
         again.commit_index == page.commit_index && again.current == page.current &&
         strcmp(again.cluster_id, page.cluster_id) == 0);
    must(out.len == len && memcmp(entries.at, data + LOG_PAGE_HEADER_BYTES, entries.left) == 0);
    bytes_release(&out);
    return 0;
}
