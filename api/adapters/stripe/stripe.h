/* What the files of the Stripe dialect share. Errors and threads are as in call.h. */
#ifndef FLORIN_STRIPE_H
#define FLORIN_STRIPE_H

#include "api/dialect/call.h"

/* Converts an integer amount in Stripe's units to a decimal. `code` is the currency in upper case.
 * The result fits every scale at which it is exact. */
struct decimal stripe_decimal(int64_t units, const char *code);
/* A required amount in Stripe's units. */
int64_t stripe_amount(struct call *call, const struct value *object, const char *field);
/* Gives the command an amount, in Stripe's units of the object's currency. If the amount is zero,
 * the command is dropped and the event is only acknowledged. */
void stripe_set_money(struct call *call, const struct value *object, int64_t amount);

enum dispute_change { DISPUTE_WITHDRAWN, DISPUTE_REINSTATED, DISPUTE_LOST, DISPUTE_UPDATED };

void stripe_parse_dispute(struct call *call, const struct value *dispute,
                          enum dispute_change change);

#endif
