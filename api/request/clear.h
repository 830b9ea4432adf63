/* The field `clear` of an update, which names the fields to empty. A generated client that sends
 * null for its unset fields also sends `clear`, so in such a body no null clears anything.
 * All arguments are borrowed. Pure; any thread. */
#ifndef FLORIN_CLEAR_H
#define FLORIN_CLEAR_H

#include "api/codec/problem.h"
#include "api/codec/value.h"

/* Whether the body has `clear`, even as null. */
bool clear_present(const struct value *body);

bool clear_names(const struct value *body, const char *field);

/* Checks that `clear` names only fields of `clearable` ("one, two"), each once, and none that the
 * body sets. 0, or -1 and the problem. */
int clear_check(const struct value *body, const char *clearable, struct problem *problem);

#endif
