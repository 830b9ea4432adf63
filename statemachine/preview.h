/* Previews (dry_run) and the limit max_write_off.
 *
 * A preview must show what the same request would do if it came next. So the whole real decision is
 * made in a draft, the player's funds are compared with and without the draft, and the draft is
 * dropped. No id, allowance, approval or audit event remains.
 *
 * A command with max_write_off is previewed in the same way first. If house:shortfall would pay
 * more than that limit, the command is rejected; otherwise it is decided again, for real. For
 * example, a player has 50 left of a win of 500. Under the shortfall policy `clamp`, the house pays
 * what the player lacks. The win's void would then write off 450, so with a max_write_off of 0 it
 * moves nothing.
 *
 * Loop thread; errors leave by rules/exit.h. */
#ifndef FLORIN_PREVIEW_H
#define FLORIN_PREVIEW_H

#include "statemachine/rules/rules.h"

/* Decides a command that has dry_run or max_write_off. `decide` makes the real call's decision, and
 * `execute` makes it as if there were no allowances. No draft may be open. */
void preview_decide(rule_fn *decide, rule_fn *execute, struct state *s, const struct command *c,
                    struct decision *d);

#endif
