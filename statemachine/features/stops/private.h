/* What the files of this feature share. Loop thread. */
#ifndef FLORIN_FEATURES_STOPS_PRIVATE_H
#define FLORIN_FEATURES_STOPS_PRIVATE_H

#include "statemachine/rules/book.h"

/* The provider of a transaction, whoever has sent the command. Only an adjustment names no account
 * of its provider. */
static inline struct slice provider_of(const struct record *r)
{
    return r->debit.kind == ACCOUNT_PROVIDER    ? r->debit.name
           : r->credit.kind == ACCOUNT_PROVIDER ? r->credit.name
                                                : r->principal;
}

/* stops.c: finds the bet that a credit names, or else the first bet of its round's current play. */
bool credit_find_bet(const struct money *m, struct record *bet);

/* ---- losses.c ---- */

/* A provider's day in one currency. Its loss is `base_minor` less the provider's balance. */
struct loss_row {
    wide_sum base_minor;
    wide_sum excess_minor; /* what its rollbacks have added above max_loss */
};

struct loss_row loss_row_get(const struct state *s, struct slice provider, struct slice currency);
void loss_row_put(struct state *s, struct slice provider, struct slice currency,
                  struct loss_row row);
/* The loss, without a record that is being booked. */
wide_sum loss_today(const struct state *s, struct slice provider, struct slice currency);

/* Each ceiling is the provider's own, or else the currency's. */
struct ceilings ceilings_of(const struct policy *policy, const struct currency *currency);

/* ---- count.c ---- */

/* Whether a planned credit returns the fee of a transaction that its request rolls back. */
bool loss_is_returned_fee(const struct money *m);

#endif
