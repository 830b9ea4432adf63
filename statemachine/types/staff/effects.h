/* What a command would do to its player's money: the payload of a preview's outcome.
 *
 * The payload is a u8 needs_approval, followed by one effect for each currency in which the command
 * would book a record for the player. Only a preview that succeeds has this payload, and only from
 * feature level 8. Pure; any thread. */
#ifndef FLORIN_EFFECTS_H
#define FLORIN_EFFECTS_H

#include "statemachine/types/record.h"

/* FUND_HELD is the money that is held, both for withdrawals and for the review of wins. */
enum fund { FUND_AVAILABLE, FUND_HELD, FUND_BONUS, FUND_DEBT, FUND_KINDS };

struct effect_on_funds {
    wide_sum written_off_minor; /* by house:shortfall; negative if that account gets money back */
    int64_t before_minor[FUND_KINDS], after_minor[FUND_KINDS];
    char currency[CURRENCY_CODE_MAX + 1];
    uint8_t scale;
};

void effect_append(struct bytes *out, const struct effect_on_funds *effect);
/* Returns false at the end of the input, and with in->failed set if it is malformed. */
bool effect_next(struct cursor *in, struct effect_on_funds *effect);

/* The net credit that the record's postings give to the accounts of one kind. If `name` is not
 * NULL, only the account of that name counts. */
wide_sum record_credit_to(const struct record *r, enum account_kind kind, const char *name);

/* The same for the player's balance and bonus funds together. */
static inline wide_sum record_credit_to_player(const struct record *r)
{
    return record_credit_to(r, ACCOUNT_PLAYER, NULL) + record_credit_to(r, ACCOUNT_BONUS, NULL);
}

#endif
