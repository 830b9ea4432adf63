/* Previews and max_write_off. Both make the whole decision in a draft, compare the player's funds
 * with and without it, and drop it. So no rule knows about either, and no id, allowance, approval
 * or audit event remains. Loop thread; errors leave by rules/exit.h. */
#ifndef FLORIN_PREVIEW_H
#define FLORIN_PREVIEW_H

#include "statemachine/rules/rules.h"

/* For a command with dry_run or max_write_off. `decide` makes the real call's decision, and
 * `execute` makes it as if there were no allowances. */
void preview_decide(rule_fn *decide, rule_fn *execute, struct state *s, const struct command *c,
                    struct decision *d);

#endif
