#include "statemachine/base/alloc.h"

#include <stdio.h>

void abort_with(const char *message)
{
    /* Standard error is unbuffered, so the line is formatted on the stack and written at once. */
    fprintf(stderr, "level=fatal msg=\"%s\"\n", message);
    abort();
}
