/* The rights inside a key's stored row (rows.h), for a merge of catalogues. Pure; any thread. */
#ifndef FLORIN_TYPES_KEY_ROW_H
#define FLORIN_TYPES_KEY_ROW_H

#include "statemachine/base/bytes.h"

/* Leaves *row only the rights that `other`, a row of the same key, has too. */
void key_row_narrow(struct bytes *row, struct slice other);

/* See rights_level. */
unsigned key_row_level(struct slice row);

#endif
