/* Warns of a misspelled segment, which would leave test players in a report, or real players out.
 *
 * A segment may have players on only one shard, so it is unknown only if every shard lacks it. Each
 * shard's relayed response names the segments that the shard lacks, in a header with a bitmap for
 * each list. */
#define _GNU_SOURCE /* memmem */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "api/v1/reports/output.h"
#include "statemachine/base/split.h"

#define HEADER "Florin-Unknown-Segments"

static_assert((ID_MAX + 1) / 2 <= 64, "a bitmap has a bit for each segment of a list");

void report_take_segments(struct report_run *run, unsigned shard, struct slice head)
{
    static const char start[] = "\r\n" HEADER ": ";
    const char *line = memmem(head.base, head.len, start, strlen(start));
    char text[80] = "", *at = text + strlen(start);

    if (line != NULL) {
        memcpy(text, line, MIN(sizeof text - 1, (size_t)(head.base + head.len - line)));
    }
    for (int i = 0; i < SEGMENT_LISTS; i++) {
        run->unknown_segments[shard][i] = strtoull(at, &at, 16);
    }
}

static uint64_t find_unknown(const struct report_run *run, struct slice list)
{
    uint64_t unknown = 0;

    for (uint64_t bit = 1; list.len > 0; bit <<= 1) {
        unknown |= run->backend->has_segment(run->snapshot, slice_cut(&list, ',')) ? 0 : bit;
    }
    return unknown;
}

/* `text` has room for the whole list. */
static void describe(struct slice list, uint64_t unknown, char *text, size_t size)
{
    size_t len = (size_t)snprintf(text, size, "No player with transactions is in the segment ");

    for (; unknown != 0; unknown >>= 1) {
        const struct slice name = slice_cut(&list, ',');

        if (unknown & 1) {
            len += (size_t)snprintf(text + len, size - len, "%.*s%c", (int)name.len, name.base,
                                    unknown > 1 ? ',' : '.');
        }
    }
}

void report_check_segments(struct report_run *run, struct report_request *request)
{
    static const char *const names[SEGMENT_LISTS] = {"segment", "exclude_segment"};
    const struct slice lists[SEGMENT_LISTS] = {request->query.filters[BY_SEGMENT],
                                               request->query.excluded_segments};
    uint64_t *own = run->unknown_segments[report_own_shard(run)];
    char value[40];

    for (int i = 0; i < SEGMENT_LISTS && !run->has_report_peer; i++) {
        own[i] = find_unknown(run, lists[i]);
    }
    if (run->x->relayed) {
        snprintf(value, sizeof value, "%" PRIx64 " %" PRIx64, own[0], own[1]);
        exchange_add_header(run->x, HEADER, value);
        return;
    }
    for (int i = 0; i < SEGMENT_LISTS; i++) {
        uint64_t unknown = own[i];

        for (unsigned shard = SHARD_HOME; shard <= SHARDS_MAX; shard++) {
            unknown &= run->parts[shard].file != NULL ? run->unknown_segments[shard][i] : unknown;
        }
        if (unknown != 0) {
            describe(lists[i], unknown, run->segment_warnings[i], sizeof run->segment_warnings[i]);
            report_warn(request, names[i], run->segment_warnings[i]);
        }
    }
}
