/* What a counterpart, which is a provider or a gateway, may read of the operator's own actions.
 *
 * Staff write reasons for colleagues and auditors, such as a suspicion of fraud. A counterpart gets
 * a neutral text in place of a reason, a person's name and a key's id. Pure; any thread. */
#ifndef FLORIN_V1_COUNTERPART_H
#define FLORIN_V1_COUNTERPART_H

#include "api/auth/credential.h"
#include "statemachine/types/record.h"

/* The name of a principal that has acted, as `reader` may see it. Borrows `name`, or is static. */
struct slice counterpart_name_for(const struct caller *reader, struct slice name);

/* The record as `reader` may see it: `r` itself, or *copy, which then borrows from `r`. Each route
 * that admits a counterpart renders a record only through this. */
const struct record *counterpart_record_for(const struct caller *reader, const struct record *r,
                                            struct record *copy);

#endif
