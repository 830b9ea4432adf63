/* Reads ahead for a cursor that walks a tree in key order; read_ahead.h has the contract.
 *
 * Read-ahead is only advice to the kernel. It changes no result, and a failure is ignored. The
 * window stops growing at 128 KiB. A jump to another part of the file requests nothing and begins a
 * new walk, so a tree whose pages are scattered is still read one page at a time. */
#include "statemachine/store/lmdb/read_ahead.h"

#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>

/* Linux reads no more in one call than the disk's read-ahead, which is 128 KiB by default. */
enum { SMALLEST_PAGE_BYTES = 4096, WINDOW_PAGES_MIN = 4, WINDOW_BYTES_MAX = 128 << 10 };

void read_ahead(struct read_ahead *r, const void *record)
{
    uintptr_t page = (uintptr_t)record & ~(uintptr_t)(SMALLEST_PAGE_BYTES - 1);

    if (page == r->page) {
        return;
    }
    uintptr_t page_bytes = (uintptr_t)getpagesize(), next = (page | (page_bytes - 1)) + 1;

    r->page = page;
    if (page < r->start || page > r->end + page_bytes) { /* a branch page may lie between */
        r->start = next - page_bytes;
        r->end = next;
        return;
    }
    uintptr_t window = MIN(MAX(next - r->start, WINDOW_PAGES_MIN * page_bytes), WINDOW_BYTES_MAX);

    r->end = MAX(r->end, next);
    if (r->end - next < window) {
        (void)madvise((void *)r->end, window, MADV_WILLNEED);
        r->end += window;
    }
}
