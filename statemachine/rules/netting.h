/* Decides the steps of one operation (an atomic command, a play, a round void) by their net.
 *
 * A reversal that finds too little money borrows the rest, because a later step may repay it. If
 * the operation then leaves new debt that the provider's shortfall policy does not allow, it is
 * decided once more, and that amount is written off or rejected. The final balance, debt and
 * shortfall therefore do not depend on the order of the steps.
 *
 * A credit that the operation leaves held is a part of that net. What its release would repay stays
 * debt. It also offsets the loss that the operation's reversals of wins have added, so that its
 * release on a later day gives no room for that amount.
 *
 * The operation also links the wins that it rolls back to those that it pays. A new win with the
 * names of an old one takes that win's place in a bonus and beside a settle, and no stake can use
 * the money of both. Loop thread. */
#ifndef FLORIN_NETTING_H
#define FLORIN_NETTING_H

#include "statemachine/rules/rules.h"
#include "statemachine/types/dialect/play.h"

struct net {
    char currency[ID_MAX + 1];
    wide_sum uncovered_minor; /* new debt, less the debt that reversed credits had repaid */
};

/* A win from before the operation, which one of its steps rolls back. */
struct old_win {
    uint64_t seq;
    unsigned n_new_wins; /* that have taken its place */
    bool is_candidate;   /* it has the names of the newest win, which may have meant it */
};

struct netting {
    uint64_t first_seq; /* of the operation's records */
    bool provisional;   /* a step has borrowed although its policy is not `debt` */
    bool measured;      /* the second pass, which uses up the uncovered amounts */
    bool has_held;      /* a step has held a credit */
    bool has_credit;    /* a step has booked one, held or not */
    bool has_bet;
    wide_sum lost_minor; /* what its wins and their reversals have added to the loss */
    unsigned n_nets, n_old_wins;
    struct net nets[BALANCES_MAX];
    struct old_win old_wins[PLAY_STEPS_MAX];
};

/* Decides all steps from the start, with `netting` in each step's command. Below level 3 it is
 * NULL, and each step stands alone. Returns whether all succeeded. */
typedef bool netted_steps(void *context, struct netting *netting);

/* Begins *draft and decides the steps in it. Returns their result; the caller ends the draft. */
bool netting_decide(struct state *s, struct draft *draft, netted_steps *steps, void *context);

/* Up to netting_reserved_minor, the netting may be NULL. */

/* Before the first step: says that a step rolls `original` back. */
void netting_expect_rollback(struct netting *n, const struct state *s, struct id_space ids,
                             struct slice original);

/* The seq of the old win that `win` corrects, or 0. Several with the same names are taken in order,
 * and any further new win shares the last one's place. Call it once for each win. */
uint64_t netting_corrected_win(struct netting *n, const struct state *s, const struct record *win);

/* After netting_corrected_win has found one: whether any old win with those names was voided by
 * staff, or corrects such a win and has not been released. */
bool netting_corrects_void(const struct netting *n, const struct state *s);

/* Whether the win `seq` has a split for its correction to take. A loss has none. */
bool netting_has_split(const struct state *s, uint64_t seq);

/* What a stake must leave alone: after a credit, the old wins that are still to be rolled back. */
wide_sum netting_reserved_minor(const struct netting *n, const struct state *s);

/* Adds to the uncovered amount in the first pass. Does nothing in the second. */
void netting_measure(struct netting *n, struct slice currency, wide_sum change_minor);

/* The part of a step's missing amount that the shortfall policy must cover. */
int64_t netting_uncovered(struct netting *n, struct slice currency, int64_t missing_minor);

#endif
