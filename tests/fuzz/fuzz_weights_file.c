/* A file of game weights, on any bytes. What is accepted must be rules that the API can take. */
#include <assert.h>

#include "cluster-config/ctl/files/weights_file.h"
#include "statemachine/base/id.h"
#include "statemachine/types/bonus/weights.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_rule(const json_t *rule)
{
    const char *provider, *game = NULL;
    int percent;

    assert(json_unpack((json_t *)rule, "{ss s?s si !}", "provider", &provider, "game", &game,
                       "percent", &percent) == 0);
    assert(id_valid(slice_of(provider)) && (game == NULL || long_id_valid(slice_of(game))));
    assert(percent >= 0 && percent <= WEIGHT_FULL);
}

static void check(FILE *file, struct weights_options options)
{
    json_t *rules = json_array();
    struct fault fault;

    if (weights_file_read(file, options, rules, &fault) == 0) {
        assert(json_array_size(rules) > 0 && json_array_size(rules) <= WEIGHT_RULES_MAX);
        for (size_t i = 0; i < json_array_size(rules); i++) {
            check_rule(json_array_get(rules, i));
        }
    }
    json_decref(rules);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    FILE *file = fmemopen((void *)data, size, "r");

    if (file != NULL) {
        check(file, (struct weights_options){0});
        check(file, (struct weights_options){.unit = "percent", .game_column = "game id"});
        check(file, (struct weights_options){.csv.encoding = "cp949", .unit = "fraction"});
        fclose(file);
    }
    return 0;
}
