/* Books the transactions that a restore has lost, in whatever order they are resent.
 *
 * Each of them was accepted once, so a rejection now may only mean that another transaction has not
 * arrived yet. While the cluster is not open, money_book therefore records no rejection. The caller
 * gets VERDICT_DEFERRED and retries, and the transaction stays on a list until it has an outcome. A
 * bet of 30 that arrives before the deposit of 100 that paid for it is thus booked by a later
 * retry.
 *
 * In the resend phase, the money rules also skip the checks that they cannot repeat, such as that
 * of the session.
 *
 * Waiting does not always help: a later bet may have taken the money of an earlier bet, and a
 * rollback may never have had an original. Once everything has been resent, staff therefore give
 * the listed transactions a waiver. Their next attempts have mode.has_waiver, which sets aside the
 * checks that depend on order: missing money, for example, becomes debt. A waiver covers only the
 * ids that were listed when it was given, so a bet that first arrives later gets no credit from
 * that waiver.
 *
 * Return values and threads are as in rules.h. */
#ifndef FLORIN_RESEND_H
#define FLORIN_RESEND_H

#include "statemachine/rules/shard/rules_shard.h"

/* Decides a money command by rules_on_shard in MODE_RESENT. Keeps the list up to date; resend.c
 * says which rejections stay off it. */
void resend_decide(rule_fn *rule, struct state *s, const struct command *c, struct decision *d);

/* Notes which of the player's linked accounts are active. Call this before an update of the player.
 * If staff then repeat a lost block or self-exclusion, it does not reject the resent transactions
 * that had preceded it. */
void resend_note_player(struct state *s, struct slice player);

#endif
