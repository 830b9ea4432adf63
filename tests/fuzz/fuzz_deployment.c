/* The input of `florinctl deployment plan`: any facts lead to a plan, and a refusal has no steps.
 */
#include <stdint.h>
#include <stdlib.h>

#include "cluster-config/ctl/deployment/plan.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
    json_t *facts = json_loadb((const char *)data, len, JSON_REJECT_DUPLICATES, NULL);

    if (facts == NULL) {
        return 0;
    }
    json_t *plan = deployment_plan(facts);
    size_t steps = json_object_size(json_object_get(plan, "nodes")) +
                   json_object_size(json_object_get(plan, "shards"));

    if (plan == NULL || (json_array_size(json_object_get(plan, "refusals")) > 0 && steps > 0)) {
        abort();
    }
    json_decref(plan);
    json_decref(facts);
    return 0;
}
