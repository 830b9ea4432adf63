/* A boolean in a query, as HTTP clients write it. Pure; any thread. */
#ifndef FLORIN_FLAG_H
#define FLORIN_FLAG_H

#include <strings.h>

#include "statemachine/base/bytes.h"

/* Reads 1, 0, or true or false in any letter case. 0, or -1 for any other text. */
static inline int flag_parse(struct slice text, bool *flag)
{
    bool off = slice_is(text, "0") || (text.len == 5 && strncasecmp(text.base, "false", 5) == 0);

    *flag = slice_is(text, "1") || (text.len == 4 && strncasecmp(text.base, "true", 4) == 0);
    return *flag || off ? 0 : -1;
}

#endif
