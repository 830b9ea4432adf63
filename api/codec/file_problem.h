/* The problem of a file that a reader has refused. Any thread. */
#ifndef FLORIN_CODEC_FILE_PROBLEM_H
#define FLORIN_CODEC_FILE_PROBLEM_H

#include "api/codec/problem.h"
#include "statemachine/base/utf8.h"
#include "statemachine/files/csv/table.h"

/* Sets a 400 with `prefix` and the fault. Unlike problem_set, it keeps valid UTF-8, because users
 * must recognize the values that the fault quotes from their file. Returns -1. */
static inline int problem_of_file(struct problem *problem, const char *prefix,
                                  const struct fault *fault)
{
    const size_t start = strlen(prefix);
    const int len = csv_excerpt(slice_of(fault->text), sizeof problem->detail - start - 1);

    problem_set(problem, PROBLEM_MALFORMED, "%s%.*s", prefix, len, fault->text);
    if (utf8_printable((struct slice){fault->text, (size_t)len})) {
        memcpy(problem->detail + start, fault->text, (size_t)len);
    }
    return -1;
}

#endif
