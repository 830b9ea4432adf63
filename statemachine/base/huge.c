#include "statemachine/base/huge.h"

#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>

enum {
    SMALL_BYTES = 4096,   /* madvise takes whole pages */
    WORTH_BYTES = 4 << 20 /* two large pages: below, what they would round up to is too much */
};

void huge_advise(void *memory, size_t len)
{
    uintptr_t from = ((uintptr_t)memory + SMALL_BYTES - 1) & ~(uintptr_t)(SMALL_BYTES - 1);
    uintptr_t to = ((uintptr_t)memory + len) & ~(uintptr_t)(SMALL_BYTES - 1);

    if (len >= WORTH_BYTES) {
        (void)madvise((void *)from, to - from, MADV_HUGEPAGE);
    }
}

void *huge_alloc(size_t len)
{
    void *memory = NULL;

    if (len < HUGE_PAGE_BYTES) {
        return malloc(len);
    }
    if (posix_memalign(&memory, HUGE_PAGE_BYTES, len) == 0) {
        (void)madvise(memory, len, MADV_HUGEPAGE);
    }
    return memory;
}
