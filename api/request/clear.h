/* The field `clear` of an update, which lists the fields that the update empties.
 *
 * A null empties nothing, because generated clients send null for every field that their caller has
 * not set.
 *
 * All arguments are borrowed. Pure; any thread. */
#ifndef FLORIN_CLEAR_H
#define FLORIN_CLEAR_H

#include "api/codec/problem.h"
#include "api/codec/value.h"

bool clear_names(const struct value *body, const char *field);

/* Checks that `clear` names only fields of `clearable`, each at most once, and no field that the
 * body also sets. `clearable` has the form "one, two". Returns 0, or -1 with the problem. */
[[nodiscard]] int clear_check(const struct value *body, const char *clearable,
                              struct problem *problem);
/* The same for fields in which an empty list sets nothing. */
[[nodiscard]] int clear_check_lists(const struct value *body, const char *clearable,
                                    struct problem *problem);

#endif
