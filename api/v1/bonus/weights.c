/* Creates and reads sets of game weights. */
#include "statemachine/types/bonus/weights.h"

#include "api/v1/bonus/handlers.h"
#include "api/v1/bonus/render_bonus.h"
#include "api/v1/commands.h"
#include "api/v1/handlers.h"
#include "statemachine/base/count.h"

static int read_percent(const struct value *object, const char *name, uint8_t *percent,
                        struct problem *problem)
{
    const struct value *value = value_get(object, name);

    if (!value_is(value, VALUE_INTEGER) || value->integer < 0 || value->integer > WEIGHT_FULL) {
        return problem_set(problem, PROBLEM_MALFORMED, "%s: expected a whole number from 0 to %d",
                           name, WEIGHT_FULL);
    }
    *percent = (uint8_t)value->integer;
    return 0;
}

static struct cursor rules_of(struct slice weights)
{
    return cursor_of(weights.base + 1, weights.len - 1);
}

static int add_rule(const struct value *object, struct bytes *weights, struct problem *problem)
{
    static const struct field fields[] = {
        {"provider", FIELD_ID, offsetof(struct weight_rule, provider), true},
        {"game", FIELD_LONG_ID, offsetof(struct weight_rule, game), false},
        {"percent", FIELD_SKIP, .required = true},
    };
    struct weight_rule rule = {.percent = 0};

    if (!value_is(object, VALUE_MAP)) {
        return problem_set(problem, PROBLEM_MALFORMED,
                           "rules: expected objects with provider, percent and an optional game");
    }
    if (fields_read(object, fields, COUNT(fields), &rule, problem) != 0 ||
        read_percent(object, "percent", &rule.percent, problem) != 0) {
        return -1;
    }
    for (struct cursor in = rules_of(slice_of_bytes(weights)); in.left > 0;) {
        const struct weight_rule earlier = weight_rule_take(&in);

        if (slice_equal(earlier.game, rule.game) && slice_equal(earlier.provider, rule.provider)) {
            return problem_set(problem, PROBLEM_MALFORMED,
                               "rules: provider \"%.*s\" has two rules for game \"%.*s\"",
                               (int)rule.provider.len, rule.provider.base, (int)rule.game.len,
                               rule.game.len > 0 ? rule.game.base : "");
        }
    }
    weight_rule_append(weights, &rule);
    return 0;
}

static int read_weights(struct exchange *x, struct command *c, struct bytes *weights)
{
    struct request {
        struct slice id;
        const struct value *rules;
    } request = {.rules = NULL};
    static const struct field fields[] = {
        {"id", FIELD_ID, offsetof(struct request, id), true},
        {"default", FIELD_SKIP, .required = true},
        {"rules", FIELD_LIST, offsetof(struct request, rules), false},
    };
    uint8_t percent = 0;
    unsigned n = 0;

    if (fields_read(x->tree.root, fields, COUNT(fields), &request, &x->problem) != 0 ||
        read_percent(x->tree.root, "default", &percent, &x->problem) != 0) {
        return -1;
    }
    bytes_append_u8(weights, percent);
    for (const struct value *rule = value_first(request.rules); rule != NULL; rule = rule->next) {
        if (add_rule(rule, weights, &x->problem) != 0) {
            return -1;
        }
        if (++n > WEIGHT_RULES_MAX || weights->len > WEIGHTS_BYTES_MAX) {
            return problem_set(&x->problem, PROBLEM_MALFORMED,
                               "rules: at most %d, with %d KiB of names. Use a rule without a game "
                               "for a provider's other games.",
                               WEIGHT_RULES_MAX, WEIGHTS_BYTES_MAX >> 10);
        }
    }
    c->name = request.id;
    c->payload = slice_of_bytes(weights);
    return 0;
}

int handle_weights_create(struct exchange *x)
{
    struct command c = {.type = COMMAND_WEIGHTS_CREATE};
    struct bytes weights = {0};
    int rc = read_weights(x, &c, &weights) != 0 ? -1 : commands_apply(x, &c);

    if (rc == 0) {
        x->status = 201;
        render_weights(&x->w, c.name, c.payload);
    }
    bytes_release(&weights);
    return rc;
}

int handle_weights(struct exchange *x)
{
    const struct query q = {QUERY_WEIGHTS, .name = slice_of(x->ids[0])};
    enum ticket_kind kind = TICKET_QUERY;
    struct ticket *held;
    struct answer a;

    if (reads_consistency(x, &kind) != 0 || reads_ask(x, kind, &q, &held, &a) != 0) {
        return -1;
    }
    bool valid = weights_valid(a.payload);

    if (valid) {
        render_weights(&x->w, q.name, a.payload);
    }
    ticket_release(held);
    return valid ? 0 : problem_set(&x->problem, PROBLEM_INTERNAL, "the weights are malformed");
}
