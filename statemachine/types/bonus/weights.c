/* Game weights (feature level 3): the percentage of a stake that counts towards wagering.
 *
 * Games with little risk would let a player complete a bonus's wagering almost without loss, so a
 * casino counts their stakes only in part. At a weight of 10%, a stake of 5 adds 0.50. A set never
 * changes, so a bonus keeps the weights under which it was granted.
 *
 * A lookup reads the rules one by one during a bet, which WEIGHT_RULES_MAX bounds. The API refuses
 * two rules for the same provider and game; weights_valid does not look for those. */
#include "statemachine/types/bonus/weights.h"

#include "statemachine/types/texts.h"

void weight_rule_append(struct bytes *out, const struct weight_rule *rule)
{
    text_append(out, rule->provider);
    text_append(out, rule->game);
    bytes_append_u8(out, rule->percent);
}

struct weight_rule weight_rule_take(struct cursor *in)
{
    struct weight_rule rule = {.provider = text_take(in)};

    rule.game = text_take(in);
    rule.percent = cursor_u8(in);
    return rule;
}

bool weights_valid(struct slice weights)
{
    struct cursor in = cursor_of(weights.base, weights.len);
    bool valid = cursor_u8(&in) <= WEIGHT_FULL && weights.len <= WEIGHTS_BYTES_MAX;

    for (unsigned n = 1; valid && in.left > 0 && !in.failed; n++) {
        struct weight_rule rule = weight_rule_take(&in);

        valid = n <= WEIGHT_RULES_MAX && id_valid(rule.provider) &&
                (rule.game.len == 0 || long_id_valid(rule.game)) && rule.percent <= WEIGHT_FULL;
    }
    return valid && !in.failed;
}

unsigned weights_percent(struct slice weights, struct slice provider, struct slice game)
{
    struct cursor in = cursor_of(weights.base, weights.len);
    unsigned percent = cursor_u8(&in);

    while (in.left > 0 && !in.failed) {
        struct weight_rule rule = weight_rule_take(&in);

        if (slice_equal(rule.game, game) && slice_equal(rule.provider, provider)) {
            return rule.percent;
        }
        if (rule.game.len == 0 && slice_equal(rule.provider, provider)) {
            percent = rule.percent;
        }
    }
    return percent;
}
