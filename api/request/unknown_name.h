/* The problem `unknown_field`, with the names that the caller could have used. Any thread. */
#ifndef FLORIN_REQUEST_UNKNOWN_NAME_H
#define FLORIN_REQUEST_UNKNOWN_NAME_H

#include "api/codec/problem.h"

/* Sets the problem, and returns -1. `kind` is "field" or "parameter". */
[[nodiscard]] int unknown_name(struct problem *problem, const char *kind, struct slice name,
                               const char *const *accepted, size_t n_accepted);

#endif
