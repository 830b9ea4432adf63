/* Finds a person's groups among the identity provider's claims. Pure; any thread. */
#ifndef FLORIN_SSO_GROUPS_H
#define FLORIN_SSO_GROUPS_H

#include "api/codec/problem.h"
#include "api/codec/value.h"

/* Returns the claim with the name `path`, or else the nested claim at that dotted path, or NULL. */
const struct value *groups_find(const struct value *claims, struct slice path);

/* `groups` is one name, a list of names, or an object with a non-empty object for each name. */
bool groups_include(const struct value *groups, struct slice name);

/* Sets a problem that says why these claims give no access, and returns -1. `source` names where
 * the claims came from, such as "ID token". */
int groups_explain(const struct value *claims, const char *path, const char *source,
                   struct problem *problem);

#endif
