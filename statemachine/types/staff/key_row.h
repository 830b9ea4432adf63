/* Reads and narrows the rights inside a key's stored row (state/rows.h). Catalogue entries carry
 * such rows as bytes, and a repair must merge them when shards disagree about a key. Pure; any
 * thread. */
#ifndef FLORIN_TYPES_KEY_ROW_H
#define FLORIN_TYPES_KEY_ROW_H

#include "statemachine/base/bytes.h"

/* Removes from *row the rights that `other`, a row of the same key, lacks. Does nothing if either
 * row is malformed, or if their roles differ. */
void key_row_narrow(struct bytes *row, struct slice other);

/* See rights_level. */
unsigned key_row_level(struct slice row);

#endif
