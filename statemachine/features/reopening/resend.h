/* Books lost transactions that arrive in any order. Return values and threads are as in rules.h.
 *
 * They were all accepted once, so a rejection now may only mean that another has not arrived yet.
 * While a cluster is not open, money_book therefore records no rejection. The caller is told to
 * retry, and the transaction is listed until it has an outcome.
 *
 * The money rules also skip the checks that they cannot repeat; each asks mode_is_late.
 *
 * Waiting does not always help: a later bet may have taken the money of an earlier one, and a
 * rollback may never have had an original. Staff therefore give the listed transactions a waiver
 * once everything has been sent. Their next attempts have mode.has_waiver, which sets aside the
 * checks that depend on order. New play never gets credit this way unless staff have seen it. */
#ifndef FLORIN_RESEND_H
#define FLORIN_RESEND_H

#include "statemachine/rules/shard/rules_shard.h"

/* rules_on_shard for a money command. Also updates the list. */
void resend_decide(rule_fn *rule, struct state *s, const struct command *c, struct decision *d);

/* Call before a player's update, so that a restriction which staff repeat does not reject the
 * transactions that preceded it. */
void resend_note_player(struct state *s, struct slice player);

#endif
