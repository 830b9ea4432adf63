/* Finds the total rows of a player file whose labels are unknown, as they may be in any language.
 * docs/reference/files.md states the rule. One thread. */
#ifndef FLORIN_CTL_TOTALS_H
#define FLORIN_CTL_TOTALS_H

#include "cluster-config/ctl/files/player_file.h"

/* Reads the file twice; the caller rewinds it. Fails (-1), naming the lines, if some rows could be
 * totals, unless --last-row total can mark them in *f to be skipped. Gives no verdict on a file
 * that has an invalid row. */
int totals_find(struct player_file *f, struct fault *fault);

#endif
