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
int rules_withdraw(struct money *m, enum verdict *verdict, struct fault *fault);

bool rules_exceeds_max_win(const struct policy *policy, struct slice currency, int64_t minor);

/* What the rollback of an applied bet would return to the player. */
int rules_stake_paid(const struct state *s, const struct entry_ref *bet, int64_t *minor,
                     struct fault *fault);

/* What the adjustments of a new atomic command mean (rules_fee.c). */
struct fees {
    bool covered;  /* the negative ones are fees */
    bool returned; /* they return the fees that are bound to what the command rolls back */
    bool in_doubt; /* one of its rollbacks moves nothing, so the positive ones are held */
    wide_sum to_bind_minor;
    int64_t credit_minor[ITEMS_MAX]; /* the unstaked part of each win and returned stake */
};

int fees_plan(struct fees *fees, struct state *s, const struct command *c, struct id_space ids,
              struct fault *fault);
/* After all items have been applied. */
int fees_bind(const struct fees *fees, struct state *s, const struct command *c,
              struct id_space ids, struct fault *fault);

/* Reverses m->original, an applied bet or win that stands, between the record's accounts. */
int rules_reverse(struct money *m, enum verdict *verdict, struct fault *fault);

/* Undoes m->original, a rollback. */
int rules_reinstate(struct money *m, enum verdict *verdict, struct fault *fault);
/* Raises *seq to the record that last reinstated the bet, by a search of the index. */
int rules_find_old_reinstatement(const struct state *s, const struct record *bet, uint64_t *seq,
                                 struct fault *fault);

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
