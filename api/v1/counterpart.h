/* Hides the casino's internal details from a counterpart, which is a provider or a gateway.
 *
 * A counterpart may read its own transactions, including those that staff have entered or changed.
 * Staff write their reasons for colleagues and auditors, and a reason may be a suspicion of fraud.
 * So a counterpart gets a neutral text in place of a reason, a person's name and a key's id. Pure;
 * any thread. */
#ifndef FLORIN_V1_COUNTERPART_H
#define FLORIN_V1_COUNTERPART_H

#include "api/auth/credential.h"
#include "statemachine/types/record.h"

/* Returns the name of a principal that has acted, as `reader` may see it. The result is `name` or a
 * static text. */
struct slice counterpart_name_for(const struct caller *reader, struct slice name);

/* Returns the record as `reader` may see it: `r` itself, or `copy`, which then borrows from `r`.
 * Every route that admits a counterpart must pass its records through this function. */
const struct record *counterpart_record_for(const struct caller *reader, const struct record *r,
                                            struct record *copy);

/* Changes a copy of a record, so that it tells neither the player's balance nor the debt. */
void counterpart_hide_funds(struct record *r);

#endif
