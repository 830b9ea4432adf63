/* The settles beside held wins, which staff must know of before they release one. */
#ifndef FLORIN_CTL_HELD_WINS_H
#define FLORIN_CTL_HELD_WINS_H

#include "cluster-config/ctl/base/ctl.h"

/* Prints rows of GET /v1/held-wins as a table, with the settle that stands in the round of each
 * held one. Adds that member to `wins`, at up to three requests a row. Returns an exit code. */
int ctl_show_held_wins(struct ctl *ctl, const json_t *wins);

#endif
