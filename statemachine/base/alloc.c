/* The message is best effort. If standard error has no room for STDERR_LAST_LINE_MS, the process
 * aborts without it, so that a log reader which has stopped cannot keep a broken node alive. The
 * message is not escaped, and so must have no quote or line break. */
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
