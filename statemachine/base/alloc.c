/* Aborts the process with a last log line, as when an allocation fails; alloc.h has the contract.
 *
 * abort_with waits at most STDERR_LAST_LINE_MS for standard error to have room. If no room comes,
 * it aborts without its message, so that a log reader which has stopped cannot keep a broken node
 * alive. The message is not escaped, and so must have no quote or line break. */
#include "statemachine/base/alloc.h"

#include <stdio.h>

#include "statemachine/base/stderr.h"

void abort_with(const char *message)
{
    /* Standard error is unbuffered, so the line is formatted on the stack and written at once. */
    if (stderr_has_room(STDERR_LAST_LINE_MS)) {
        fprintf(stderr, "level=fatal msg=\"%s\"\n", message);
    }
    abort();
}
