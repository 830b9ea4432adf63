#include "statemachine/features/protection/protection.h"

#include "statemachine/state/state_private.h"

int state_rule_set(const struct state *s, struct slice id, struct rule_set *set,
                   struct fault *fault)
{
    struct slice row;
    int rc = layers_get(&s->layers, TABLE_RULE_SET, id, &row, fault);

    return rc == 1 && !rule_set_decode(row, set) ? state_damaged(fault, "rule set", id) : rc;
}

void state_put_rule_set(struct state *s, struct slice id, const struct rule_set *set)
{
    bytes_clear(&s->value);
    rule_set_append(&s->value, set);
    state_put(s, TABLE_RULE_SET, id);
}
