/* Sorts byte strings in memcmp order with SQLite's external merge sort.
 *
 * Add all strings, then read them. A sorter uses about 20 MiB of memory and keeps the rest in
 * temporary files (scratch.h). It belongs to one thread. */
#ifndef FLORIN_SORTER_H
#define FLORIN_SORTER_H

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

struct sorter;

struct sorter *sorter_open(struct fault *fault); /* NULL on error */
void sorter_close(struct sorter *s);             /* accepts NULL */

/* Copies a non-empty string. 0 or -1. */
[[nodiscard]] int sorter_add(struct sorter *s, const struct bytes *string, struct fault *fault);

/* 1 and the next string, valid until the next call; 0 at the end; or -1. */
[[nodiscard]] int sorter_next(struct sorter *s, struct cursor *string, struct fault *fault);

/* Numbers in a sort key are big-endian, so that they sort by value. */
static inline void sorter_append_number(struct bytes *out, uint64_t value)
{
    bytes_append_u64(out, __builtin_bswap64(value));
}

static inline uint64_t sorter_take_number(struct cursor *in)
{
    return __builtin_bswap64(cursor_u64(in));
}

#endif
