/* Payments that a person makes in a gateway's name (feature level 3). Loop thread. */
#ifndef FLORIN_RULES_PERSON_H
#define FLORIN_RULES_PERSON_H

#include "statemachine/rules/shard/rules_shard.h"

typedef void rule_runner(rule_fn *rule, struct state *s, const struct command *c,
                         struct decision *d);

/* Calls `run`. A new payment with `staff` is decided as the gateway's own, so that its id has one
 * outcome whoever reports it. Its records name the person as their actor, as do those of a
 * resolved unallocated payment. */
void rules_for_person(rule_runner *run, rule_fn *rule, struct state *s, const struct command *c,
                      struct decision *d);

#endif
