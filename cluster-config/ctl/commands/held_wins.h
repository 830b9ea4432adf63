/* Lists held wins together with the settles that may already have paid them.
 *
 * Suppose that staff have settled a missing win of 200, and a win of 200 in that round is now held.
 * If both are the same money, a plain release gives the player 400 in all. Staff must therefore see
 * the settle before they release the win. */
#ifndef FLORIN_CTL_HELD_WINS_H
#define FLORIN_CTL_HELD_WINS_H

#include "cluster-config/ctl/base/ctl.h"

/* Prints rows of GET /v1/held-wins as a table. Each row of `wins` for which a settle is found gets
 * the member `settle`. The search takes up to three requests a row. Returns an exit code. */
[[nodiscard]] int ctl_show_held_wins(struct ctl *ctl, const json_t *wins);

#endif
