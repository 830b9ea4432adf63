/* Books lost transactions that arrive in any order. Return values and threads are as in rules.h.
 *
 * They were all accepted once, so a rejection now may only mean that another has not arrived yet.
 * While a cluster is not open, money_book therefore records no rejection. The caller is told to
 * retry, and the transaction is listed until it has an outcome.
 *
 * The money rules also skip the checks that they cannot repeat; each asks state_is_resending. */
#ifndef FLORIN_RESEND_H
#define FLORIN_RESEND_H

#include "statemachine/rules/rules.h"

/* Call after the rule of a money command. Updates the list, and may replace *d. */
int resend_conclude(struct state *s, const struct command *c, struct decision *d,
                    struct fault *fault);

/* Call before a player's update, so that a restriction which staff repeat does not reject the
 * transactions that preceded it. */
int resend_note_player(struct state *s, struct slice player, struct fault *fault);

#endif
