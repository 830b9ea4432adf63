/* Finds a person's groups among the identity provider's claims. Pure; any thread. */
#ifndef FLORIN_SSO_GROUPS_H
#define FLORIN_SSO_GROUPS_H

#include "api/codec/problem.h"
#include "api/codec/value.h"

/* The claim with this name or, if there is none, at this path with dots. NULL if it is absent. */
const struct value *groups_find(const struct value *claims, struct slice path);

/* `groups` is one name, a list of names, or an object with an object for each name. */
bool groups_include(const struct value *groups, struct slice name);

/* Says why these claims give no access, and returns -1. `source` is "ID token" or the like. */
int groups_explain(const struct value *claims, const char *path, const char *source,
                   struct problem *problem);

#endif
