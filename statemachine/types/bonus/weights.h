/* Game weights (feature level 3): the percentage of a stake that counts towards wagering.
 *
 * A set of weights is an immutable catalogue item. COMMAND_WEIGHTS_CREATE has its id in `name` and
 * the set as its payload. QUERY_WEIGHTS takes `name` and answers with the same bytes, or with
 * unknown_weights.
 *
 * Encoding: u8 default percent, then rules up to the end: text provider, text game, u8 percent.
 *
 * All functions are pure. Decoded slices borrow from their input. */
#ifndef FLORIN_TYPES_WEIGHTS_H
#define FLORIN_TYPES_WEIGHTS_H

#include "statemachine/base/bytes.h"

enum {
    WEIGHT_FULL = 100,
    WEIGHT_RULES_MAX = 1000,
    WEIGHTS_BYTES_MAX = 60 << 10, /* a catalogue entry has a 16-bit length */
};

struct weight_rule {
    struct slice provider;
    struct slice game; /* empty: the provider's other games */
    uint8_t percent;
};

void weight_rule_append(struct bytes *out, const struct weight_rule *rule);
/* Does not validate it. */
struct weight_rule weight_rule_take(struct cursor *in);

bool weights_valid(struct slice weights);

/* The percentage in the rule for the game, else in the rule for its provider, else the default.
 * `weights` must be valid. */
unsigned weights_percent(struct slice weights, struct slice provider, struct slice game);

#endif
