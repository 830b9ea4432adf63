/* What a preview says about the player's funds. Worker threads. */
#ifndef FLORIN_STAFF_PREVIEW_H
#define FLORIN_STAFF_PREVIEW_H

#include "api/request/submit.h"

/* Writes `effects` and `needs_approval` if the outcome is a dry run's and has those figures. It may
 * read the balances of the player whom the preview concerns. Returns 0, or -1 with the problem
 * set. */
[[nodiscard]] int preview_write(struct exchange *x, struct slice player, const struct outcome *o);

#endif
