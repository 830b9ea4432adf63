/* The `scopes`, `allowance` and `expires_at` of a key, in requests and responses. Any thread. */
#ifndef FLORIN_V1_KEY_RIGHTS_H
#define FLORIN_V1_KEY_RIGHTS_H

#include "api/codec/problem.h"
#include "api/codec/value.h"
#include "api/codec/writer.h"
#include "statemachine/types/staff/rights.h"

/* Rows for the caller's table of fields, so that fields_read does not reject these as unknown. */
#define KEY_RIGHTS_FIELDS                                                                          \
    {"scopes", FIELD_SKIP, 0, false}, {"allowance", FIELD_SKIP, 0, false},                         \
    {                                                                                              \
        "expires_at", FIELD_SKIP, 0, false                                                         \
    }

/* Reads those three members of `object`. *sets gets the SET_ bit of each member that is present.
 * Returns 0, or -1 with the problem. */
[[nodiscard]] int key_rights_read(const struct value *object, struct rights *r, uint32_t *sets,
                                  struct problem *problem);

/* Adds a member to the open map for each restriction. */
void key_rights_write(struct writer *w, const struct rights *r);

#endif
