/* An arena for copies of byte strings, such as the rows that were expanded from a block. Each copy
 * stays at its address until copies_clear frees all of them. An arena belongs to one thread. */
#ifndef FLORIN_COPIES_H
#define FLORIN_COPIES_H

#include "statemachine/base/bytes.h"

/* A zeroed arena is empty. */
struct copies {
    struct copies_chunk *newest;
    size_t used, room; /* bytes of the newest chunk */
};

/* Returns a copy that the arena owns. Aborts if out of memory. */
struct slice copies_add(struct copies *c, struct slice bytes);

/* Frees all copies, so that a sanitizer reports a later use. */
void copies_clear(struct copies *c);

#endif
