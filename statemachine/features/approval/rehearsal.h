/* Finds out what a command would move, by deciding it in a draft that is then dropped. No rule
 * needs to know about allowances. Return values and threads are as in rules.h. */
#ifndef FLORIN_REHEARSAL_H
#define FLORIN_REHEARSAL_H

#include "statemachine/rules/shard/rules_shard.h"
#include "statemachine/types/staff/approval.h"

struct rehearsal {
    enum verdict verdict;
    bool has_outcome; /* an earlier command has taken the id, or left nothing to do */
    struct charge charge;
};

void rehearse(rule_fn *execute, struct state *s, const struct command *c, struct rehearsal *r);

#endif
