/* Reads the rules of `florinctl game-weights add` into the JSON of its request. Any thread. */
#ifndef FLORIN_CTL_WEIGHTS_FILE_H
#define FLORIN_CTL_WEIGHTS_FILE_H

#include <jansson.h>

#include "statemachine/files/csv/table.h"

#define PERCENT_RULE "a whole percentage from 0 to 100, such as 10 or 10%"

/* Returns a new JSON integer for "10", "10 %" or "10.00%". Returns NULL if the text breaks
 * PERCENT_RULE, and also for "1.0" without a percent sign, which may mean 100%. */
json_t *weights_parse_percent(struct slice text);

/* Appends `game` with its percentage. Takes over `game`. False if it is NULL, or `percent` is bad.
 */
bool weights_add_rule(json_t *rules, json_t *game, struct slice percent);

/* The strings are as typed on the command line, and NULL if absent. */
struct weights_options {
    struct csv_options csv;
    const char *unit; /* "percent" or "fraction" */
    const char *provider_column, *game_column, *percent_column;
};

/* Appends the rules of a borrowed, seekable CSV file, up to WEIGHT_RULES_MAX in all. Returns 0, or
 * -1 with the fault set. */
[[nodiscard]] int weights_file_read(FILE *file, struct weights_options options, json_t *rules,
                                    struct fault *fault);

#endif
