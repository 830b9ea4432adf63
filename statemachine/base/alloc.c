/* Allocates aligned tables, and aborts with a last log line; alloc.h has the contract.
 *
 * abort_with waits at most STDERR_LAST_LINE_MS for standard error to have room. If no room comes,
 * it aborts without its message, so that a log reader which has stopped cannot keep a broken node
 * alive. The message is not escaped, and so must have no quote or line break. */
#include "statemachine/base/alloc.h"

#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "statemachine/base/stderr.h"

void abort_with(const char *message)
{
    /* Standard error is unbuffered, so the line is formatted on the stack and written at once. */
    if (stderr_has_room(STDERR_LAST_LINE_MS)) {
        fprintf(stderr, "level=fatal msg=\"%s\"\n", message);
    }
    abort();
}

/* aligned_alloc does not clear its memory, and clearing it here would touch every page. So this
 * takes one more line from calloc, and keeps calloc's pointer in the word before the first line. */
void *calloc_cache_lines(size_t n)
{
    char *memory = n < SIZE_MAX ? calloc(n + 1, CACHE_LINE_BYTES) : NULL;

    if (memory == NULL) {
        return NULL;
    }
    char *lines = memory + CACHE_LINE_BYTES - (uintptr_t)memory % CACHE_LINE_BYTES;

    memcpy(lines - sizeof memory, &memory, sizeof memory);
    return lines;
}

void free_cache_lines(void *lines)
{
    void *memory = NULL;

    if (lines != NULL) {
        memcpy(&memory, (char *)lines - sizeof memory, sizeof memory);
    }
    free(memory);
}
