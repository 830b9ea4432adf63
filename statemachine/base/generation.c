#include "statemachine/base/generation.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#define MARK ".gen-"

enum {
    MARK_BYTES = sizeof MARK - 1,
    DIGITS = 13,
    SUFFIX_BYTES = MARK_BYTES + DIGITS,
    STEM_MAX = SHORT_ID_MAX - SUFFIX_BYTES,
};

char *generation_name(const char *cluster_id, uint64_t generation,
                      char out[static SHORT_ID_MAX + 1])
{
    if (generation == 0) {
        snprintf(out, SHORT_ID_MAX + 1, "%s", cluster_id);
    } else {
        snprintf(out, SHORT_ID_MAX + 1, "%.*s" MARK "%013" PRIu64, STEM_MAX, cluster_id,
                 generation % (GENERATION_MAX + 1));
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

static struct slice stem(struct slice name)
{
    name.len -= generation_of(name) != 0 ? SUFFIX_BYTES : 0;
    name.len = MIN(name.len, STEM_MAX);
    return name;
}

bool generation_same_cluster(struct slice a, struct slice b)
{
    return slice_equal(stem(a), stem(b));
}

bool generation_is_later(struct slice name, struct slice than)
{
    return generation_of(name) > generation_of(than) && generation_same_cluster(name, than);
}

uint64_t generation_next(uint64_t known, uint64_t now_ms)
{
    return MIN(MAX(known + 1, now_ms), GENERATION_MAX);
}
