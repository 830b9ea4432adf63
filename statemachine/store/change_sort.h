/* Sorts a memtable's entries for a checkpoint. Pure; any thread. */
#ifndef FLORIN_CHANGE_SORT_H
#define FLORIN_CHANGE_SORT_H

#include "statemachine/store/changes.h"

/* Writes `n` entries of one table, with distinct keys, to `out` in key_compare order. Entries of
 * TABLE_LEDGER must already be in that order. The slices in `out` borrow from the entries. Aborts
 * if out of memory. */
void change_sort(struct change *const *entries, size_t n, struct store_write *out);

#endif
