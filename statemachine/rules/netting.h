/* Decides the steps of one operation (an atomic command, a play, a round void) by their net.
 *
 * A reversal that finds too little money borrows the rest, because a later step may repay it. If
 * the operation then leaves new debt that the provider's shortfall policy does not allow, it is
 * decided once more, and that amount is written off or rejected. The final balance, debt and
 * shortfall therefore do not depend on the order of the steps.
 *
 * A credit that the operation leaves held is a part of that net. What its release would repay stays
 * debt. It also offsets the loss that the operation's reversals of wins have added, so that its
 * release on a later day gives no room for that amount. Loop thread. */
#ifndef FLORIN_NETTING_H
#define FLORIN_NETTING_H

#include "statemachine/rules/rules.h"

struct net {
    char currency[ID_MAX + 1];
    wide_sum uncovered_minor; /* new debt, less the debt that reversed credits had repaid */
};

struct netting {
    uint64_t first_seq;  /* of the operation's records */
    bool provisional;    /* a step has borrowed although its policy is not `debt` */
    bool measured;       /* the second pass, which uses up the uncovered amounts */
    bool has_held;       /* a step has held a credit */
    wide_sum lost_minor; /* what its wins and their reversals have added to the loss */
    unsigned n_nets;
    struct net nets[BALANCES_MAX];
};

/* Decides all steps from the start, with `netting` in each step's command. Below level 3 it is
 * NULL, and each step stands alone. Returns whether all succeeded. */
typedef bool netted_steps(void *context, struct netting *netting);

/* Begins *draft and decides the steps in it. Returns their result; the caller ends the draft. */
bool netting_decide(struct state *s, struct draft *draft, netted_steps *steps, void *context);

/* Adds to the uncovered amount in the first pass. Does nothing in the second. */
void netting_measure(struct netting *n, struct slice currency, wide_sum change_minor);

/* The part of a step's missing amount that the shortfall policy must cover. */
int64_t netting_uncovered(struct netting *n, struct slice currency, int64_t missing_minor);

#endif
