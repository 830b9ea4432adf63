/* Copies of byte strings that all end at once. Each stays at its address until then. One thread. */
#ifndef FLORIN_COPIES_H
#define FLORIN_COPIES_H

#include "statemachine/base/bytes.h"

/* Zeroed: empty. */
struct copies {
    struct copies_chunk *newest;
    size_t used, room; /* bytes of the newest chunk */
};

/* Out of memory ends the process. */
struct slice copies_add(struct copies *c, struct slice bytes);

/* Frees all copies, so that a sanitizer reports a later use. */
void copies_clear(struct copies *c);

#endif
