/* The parts of the money rules. Each continues a command whose verdict is still applied, and
 * either plans it or sets *verdict. They return -1 if the replica is broken. */
#ifndef FLORIN_RULES_MONEY_H
#define FLORIN_RULES_MONEY_H

#include "statemachine/rules/book.h"

/* Tombstones, currencies, the player's status, sessions, rounds and limits. */
int rules_eligible(struct money *m, enum verdict *verdict, struct fault *fault);
/* Would this much more of `kind` exceed a limit of the player? *verdict becomes limit_reached. */
int rules_limit(struct money *m, enum limit_kind kind, enum verdict *verdict, struct fault *fault);

int rules_bet(struct money *m, enum verdict *verdict, struct fault *fault);
int rules_win(struct money *m, enum verdict *verdict, struct fault *fault);
int rules_rollback(struct money *m, enum verdict *verdict, struct fault *fault);
void rules_withdraw(struct money *m, enum verdict *verdict);

/* Reverses m->original, an applied bet or win that stands, between the record's accounts. */
int rules_reverse(struct money *m, enum verdict *verdict, struct fault *fault);

/* Undoes m->original, a rollback. */
int rules_reinstate(struct money *m, enum verdict *verdict, struct fault *fault);
/* Raises *seq to the record that last reinstated m->original, a bet, by a search of the index. */
int rules_find_old_reinstatement(const struct money *m, uint64_t *seq, struct fault *fault);

/* Finds the payment that the command names as its original, whoever reported it. 1 or 0. */
int rules_find_payment(struct money *m, struct fault *fault);
/* A chargeback or refund of m->original. */
int rules_take_back(struct money *m, enum verdict *verdict, struct fault *fault);

/* Finds the round of a bet or win. From level 3, a win that names none has that of its bet. */
int rules_find_round(struct money *m, struct fault *fault);
bool rules_round_rejects(const struct money *m);

/* money_begin_new for a command that ends a round; finds m->round. */
int rules_round_begin(struct money *m, struct state *s, const struct command *c, struct decision *d,
                      struct fault *fault);

#endif
