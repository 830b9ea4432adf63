/* Names the generations that restores and recoveries begin; generation.h has the contract.
 *
 * A restored cluster may keep its `cluster_id`, so the id alone cannot tell it from the cluster
 * that it replaces. The generation tells them apart, so that an old node cannot bring its abandoned
 * data into the restored cluster.
 *
 * The order of generations depends on the clock of whoever plans the restore or runs the recovery.
 * If that clock is behind, a new number can be lower than that of a generation which the caller
 * does not know.
 *
 * The generation in a name is recognized only by its form, ".gen-" and 13 digits at the end. A
 * `cluster_id` of over 46 characters is shortened in such names, so compare names with
 * generation_same_cluster, and not by their prefixes. */
#include "statemachine/base/generation.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "statemachine/base/crc64.h"

#define MARK ".gen-"

enum {
    MARK_BYTES = sizeof MARK - 1,
    DIGITS = 13,
    SUFFIX_BYTES = MARK_BYTES + DIGITS,
    STEM_MAX = SHORT_ID_MAX - SUFFIX_BYTES,
    SUM_BYTES = 1 + 16, /* a hyphen and a CRC-64 in hex */
};

/* Shortens a cluster id so that the suffix fits. The ids of two shards often differ only at their
 * ends, so a shortened id ends in a checksum of the whole id. */
static char *stem_of_id(struct slice id, char out[static STEM_MAX + 1])
{
    if (id.len <= STEM_MAX) {
        snprintf(out, STEM_MAX + 1, "%.*s", (int)id.len, id.len > 0 ? id.base : "");
    } else {
        snprintf(out, STEM_MAX + 1, "%.*s-%016" PRIx64, STEM_MAX - SUM_BYTES, id.base,
                 crc64(0, id.base, id.len));
    }
    return out;
}

char *generation_name(const char *cluster_id, uint64_t generation,
                      char out[static SHORT_ID_MAX + 1])
{
    char stem[STEM_MAX + 1];

    if (generation == 0) {
        snprintf(out, SHORT_ID_MAX + 1, "%s", cluster_id);
    } else {
        snprintf(out, SHORT_ID_MAX + 1, "%s" MARK "%013" PRIu64,
                 stem_of_id(slice_of(cluster_id), stem), generation % (GENERATION_MAX + 1));
    }
    return out;
}

uint64_t generation_of(struct slice name)
{
    uint64_t generation;

    if (name.len <= SUFFIX_BYTES) {
        return 0;
    }
    const char *suffix = name.base + name.len - SUFFIX_BYTES;

    return memcmp(suffix, MARK, MARK_BYTES) == 0 &&
                   slice_number((struct slice){suffix + MARK_BYTES, DIGITS}, &generation) == 0
               ? generation
               : 0;
}

static char *stem_of_name(struct slice name, char out[static STEM_MAX + 1])
{
    name.len -= generation_of(name) != 0 ? SUFFIX_BYTES : 0;
    return stem_of_id(name, out);
}

bool generation_same_cluster(struct slice a, struct slice b)
{
    char stem_a[STEM_MAX + 1], stem_b[STEM_MAX + 1];

    return strcmp(stem_of_name(a, stem_a), stem_of_name(b, stem_b)) == 0;
}

bool generation_is_later(struct slice name, struct slice than)
{
    return generation_of(name) > generation_of(than) && generation_same_cluster(name, than);
}

uint64_t generation_next(uint64_t known, uint64_t now_ms)
{
    return MIN(MAX(known + 1, now_ms), GENERATION_MAX);
}
