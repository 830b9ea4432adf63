/* Counts transactions by flow and result; flow_counts.h has the contract. */
#include "api/metrics/flow_counts.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "api/metrics/series.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/crc32c.h"

struct flow_count {
    const char *name;
    uint64_t totals[FLOW_RESULTS];
    uint32_t player_hash; /* of the latest fault */
};

static struct flow_count *find_or_add(struct flow_counts *counts, const char *name)
{
    for (size_t i = 0; i < counts->n; i++) {
        if (strcmp(counts->flows[i].name, name) == 0) {
            return &counts->flows[i];
        }
    }
    counts->flows = xreallocarray(counts->flows, counts->n + 1, sizeof *counts->flows);
    counts->flows[counts->n] = (struct flow_count){.name = name};
    return &counts->flows[counts->n++];
}

void flow_counts_add(struct flow_counts *counts, const char *flow, enum flow_result result,
                     struct slice player)
{
    struct flow_count *count = find_or_add(counts, flow);

    assert(result < FLOW_RESULTS);
    if (result != FLOW_BOOKED && player.len > 0) {
        const uint32_t hash = crc32c(0, player.base, player.len);

        if (hash == count->player_hash) {
            return;
        }
        count->player_hash = hash;
    }
    count->totals[result]++;
}

void flow_counts_write(const struct flow_counts *counts, const char *principal, const char *role,
                       struct bytes *out)
{
    static const char *const results[FLOW_RESULTS] = {"booked", "refused", "held", "tombstone",
                                                      "unallocated"};

    for (size_t i = 0; i < counts->n; i++) {
        const struct flow_count *count = &counts->flows[i];

        for (enum flow_result r = 0; r < FLOW_RESULTS; r++) {
            if (count->totals[r] > 0) {
                series_line(out,
                            "florin_flow_transactions_total{principal=\"%s\",role=\"%s\","
                            "flow=\"%s\",result=\"%s\"} %" PRIu64,
                            principal, role, count->name, results[r], count->totals[r]);
            }
        }
    }
}

void flow_counts_release(struct flow_counts *counts)
{
    free(counts->flows);
    *counts = (struct flow_counts){0};
}
