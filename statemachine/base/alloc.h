/* Allocators that abort the process instead of returning NULL, and the function that aborts.
 *
 * A replica that skipped a step because it lacked memory would diverge from the others, so these
 * functions log the cause and abort. Use plain malloc where the caller can reject the request
 * instead. The caller owns the memory and, unless stated, releases it with free. Any thread may
 * call these functions. */
#ifndef FLORIN_ALLOC_H
#define FLORIN_ALLOC_H

#include <stdlib.h>

/* Writes `level=fatal msg="MESSAGE"` to standard error without allocating, and aborts. */
[[noreturn]] void abort_with(const char *message) __attribute__((cold));

/* Returns `memory`, the result of any allocator, such as a library's. Aborts if it is NULL. */
static inline void *xcheck(void *memory)
{
    if (memory == NULL) {
        abort_with("out of memory");
    }
    return memory;
}

static inline void *xmalloc(size_t size)
{
    return xcheck(malloc(size));
}

static inline void *xcalloc(size_t n, size_t size)
{
    return xcheck(calloc(n, size));
}

/* Resizes `memory`, which may be NULL, to `n` items. Neither `n` nor `size` is 0. */
static inline void *xreallocarray(void *memory, size_t n, size_t size)
{
    return xcheck(reallocarray(memory, n, size));
}

constexpr int CACHE_LINE_BYTES = 64;

/* Returns `n` zeroed cache lines that begin at a line's boundary, or NULL. As with calloc, a large
 * allocation takes no memory until it is written. Release it with free_cache_lines, which also
 * accepts NULL. */
void *calloc_cache_lines(size_t n);
void free_cache_lines(void *lines);

#endif
