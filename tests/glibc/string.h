/* Imitates glibc 2.43, whose search functions return a pointer to const for a const argument, as
 * C23 asks. Code that drops the const then fails to compile on an older glibc too.
 *
 * Give the compiler `-isystem tests/glibc`. With glibc 2.43 or later, this folder has no effect. */
#include_next <string.h>

#include "keep_const.h"

#ifndef strchr
#define memchr(s, ...)  KEEP_CONST(void, s, memchr(s, __VA_ARGS__))
#define strchr(s, ...)  KEEP_CONST(char, s, strchr(s, __VA_ARGS__))
#define strpbrk(s, ...) KEEP_CONST(char, s, strpbrk(s, __VA_ARGS__))
#define strrchr(s, ...) KEEP_CONST(char, s, strrchr(s, __VA_ARGS__))
#define strstr(s, ...)  KEEP_CONST(char, s, strstr(s, __VA_ARGS__))
#endif
