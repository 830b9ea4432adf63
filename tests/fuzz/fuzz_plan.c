/* A restore plan, on any bytes. What is accepted must be written and read again as the same. */
#include <assert.h>
#include <stdlib.h>

#include "cluster-config/archive/plan.h"
#include "statemachine/base/generation.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct plan plan, again;
    struct fault fault;

    if (plan_parse((struct slice){(const char *)data, size}, &plan, &fault) != 0) {
        return 0;
    }
    json_t *json = plan_to_json(&plan);
    char *text = json_dumps(json, 0);

    assert(plan_parse(slice_of(text), &again, &fault) == 0);
    assert(again.generation == plan.generation && again.n == plan.n);
    for (size_t i = 0; i < plan.n; i++) {
        const struct backup_seal *a = &plan.points[i].seal, *b = &again.points[i].seal;
        char next[SHORT_ID_MAX + 1];

        assert(strcmp(plan.points[i].from, again.points[i].from) == 0);
        assert(a->seq == b->seq && a->applied_index == b->applied_index);
        assert(memcmp(a->digest, b->digest, HASH_BYTES) == 0);
        generation_name(a->cluster_id, plan.generation, next);
        assert(id_valid(slice_of(next)) && generation_of(slice_of(next)) == plan.generation);
    }
    free(text);
    json_decref(json);
    return 0;
}
