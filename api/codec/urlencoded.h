/* application/x-www-form-urlencoded, for form bodies and query strings. Pure; any thread. */
#ifndef FLORIN_URLENCODED_H
#define FLORIN_URLENCODED_H

#include "api/codec/problem.h"
#include "api/codec/value.h"

constexpr int URLENCODED_FIELDS_MAX = 8192;

/* Decodes one name or value into at most `most` bytes and a NUL. A `+` stands for `plus`. Returns
 * the length, or -1. It allocates nothing, because each field of a bet's form passes through it. */
int urlencoded_decode(struct slice text, char plus, char *out, size_t most);

/* Decodes a form into a flat map of texts, in the order of the input. Brackets in names have no
 * meaning here. The guarantees of value.h hold: names are unique, and all text is UTF-8 without
 * NUL. *tree must be empty, and the caller releases it. 0, or -1 with the problem and an empty
 * tree. */
[[nodiscard]] int urlencoded_parse(struct slice form, struct tree *tree, struct problem *problem);

/* Appends one name or value as PHP's http_build_query encodes it. */
void urlencoded_append(struct bytes *out, struct slice text);

#endif
