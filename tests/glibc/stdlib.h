/* Imitates the bsearch of glibc 2.43; see string.h. */
#include_next <stdlib.h>

#include "keep_const.h"

#ifndef bsearch
#define bsearch(key, base, ...) KEEP_CONST(void, base, bsearch(key, base, __VA_ARGS__))
#endif
