/* An operator who raises the feature level at random moments, and a client that sends commands of
 * each level before, during and after that.
 *
 * Checked: no command above the level reaches the log (sim_fsm.c); after an acknowledged activation
 * no node rejects a request for its level; and the level survives crashes and snapshot transfers.
 */
#ifndef FLORIN_SIM_UPGRADE_H
#define FLORIN_SIM_UPGRADE_H

#include "tests/sim/sim_node.h"

/* These principals are created after the first activation. */
#define SIM_STRICT_PROVIDER  "strict" /* settlement "once", shortfall "debt" */
#define SIM_DIALECT_PROVIDER "studio" /* shortfall "debt", and a max_win */
#define SIM_SETTLE_PROVIDER  "arcade" /* the same; a settle would hold other stories' wins */
#define SIM_DIALECT_GATEWAY  "psp"    /* shared_ids */
#define SIM_PLATFORM         "office"
#define SIM_PLATFORM_KEY     "staff"
constexpr int SIM_MAX_WIN_MINOR = 3500;
bool upgrade_has_principals(const struct world *w);

#define SIM_REVIEW_PROVIDER "casino" /* like "arcade", with review_settles; created at level 3 */
bool upgrade_has_review_provider(const struct world *w);

/* The highest level whose activation was acknowledged. */
unsigned upgrade_level(const struct world *w);

void upgrade_start(struct world *w);
void upgrade_free(struct world *w);

#endif
