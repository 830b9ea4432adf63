/* An archive segment behind its file name and a NUL. What is accepted holds exactly the entries
 * that the name states. */
#include <stdlib.h>

#include "cluster-config/archive/segment.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
    const char *name = (const char *)data, *end = len > 0 ? memchr(data, '\0', len) : NULL;
    struct archive_file file = {.history = "20260101T000000.000Z-fuzz"};
    struct segment_reader reader;
    struct log_page_entry entry;
    struct fault fault;

    if (end == NULL) {
        return 0;
    }
    archive_history_cluster(name);
    archive_file_parse(name, &(struct archive_file){.is_base = true});
    struct slice content = {end + 1, len - (size_t)(end + 1 - name)};
    if (!archive_file_parse(name, &file) || segment_open(&reader, content, &file, &fault) != 0) {
        return 0;
    }
    uint64_t next = file.first;
    while (segment_next(&reader, &entry)) {
        if (entry.index != next++) {
            abort();
        }
    }
    if (next != file.last + 1) {
        abort();
    }
    return 0;
}
