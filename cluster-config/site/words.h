/* A command line, and the process that runs it. One thread. */
#ifndef FLORIN_SITE_WORDS_H
#define FLORIN_SITE_WORDS_H

#include <stddef.h>
#include <sys/types.h>

constexpr int WORDS_MAX = 160;

/* A list that ends with NULL, and lives until the end of its block. A NULL among the arguments ends
 * the list early, which callers use to leave out an option and its value. */
#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

struct words {
    size_t n;
    const char *list[WORDS_MAX + 1]; /* borrowed; ends with NULL */
};

void words_add(struct words *w, const char *const *more);

/* Starts the first word from PATH, with these three standard descriptors. Returns the process, or
 * -1 after a message on `error`. */
pid_t words_spawn(const struct words *w, int in, int out, int error);

#endif
