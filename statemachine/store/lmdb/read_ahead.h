/* Read-ahead for a cursor that walks a tree in key order.
 *
 * The store is mapped without the kernel's read-ahead, which would waste memory on random lookups.
 * A walk over pages that are not cached would then wait for the disk once for every 4 KiB. Trees
 * that were written in key order lie almost contiguously in the file, so this asks for the pages
 * that follow. The window grows with the length of the contiguous walk, so a short or scattered
 * walk reads little in vain. */
#ifndef FLORIN_READ_AHEAD_H
#define FLORIN_READ_AHEAD_H

#include <stdint.h>

/* The state for one cursor. It starts zeroed. All members are addresses in the mapping. */
struct read_ahead {
    uintptr_t page;  /* of the last record */
    uintptr_t start; /* where the contiguous walk began */
    uintptr_t end;   /* of what was requested */
};

/* `record` points into the page that the cursor has just reached. */
void read_ahead(struct read_ahead *r, const void *record);

#endif
