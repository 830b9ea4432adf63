/* The field `clear` of an update, which lists the fields that the update empties.
 *
 * In a body without `clear`, a null can empty a field. But some generated clients send null for
 * every field that the caller has not set, and would empty fields by accident. Such a client sends
 * `clear` as null too. So in a body that has `clear` at all, a null empties nothing.
 *
 * All arguments are borrowed. Pure; any thread. */
#ifndef FLORIN_CLEAR_H
#define FLORIN_CLEAR_H

#include "api/codec/problem.h"
#include "api/codec/value.h"

/* Whether the body has `clear`, even as null. */
bool clear_present(const struct value *body);

bool clear_names(const struct value *body, const char *field);

/* Checks that `clear` names only fields of `clearable`, each at most once, and no field that the
 * body also sets. `clearable` has the form "one, two". Returns 0, or -1 with the problem. */
int clear_check(const struct value *body, const char *clearable, struct problem *problem);

#endif
