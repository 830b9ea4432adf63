/* Rules for commands about the cluster as a whole. They follow the contract of every rule: 0 with
 * the decision made, or -1 if the replica is broken. Loop thread. */
#ifndef FLORIN_RULES_CLUSTER_H
#define FLORIN_RULES_CLUSTER_H

#include "statemachine/state/state.h"

struct decision;

int rules_upgrade(struct state *s, const struct command *c, struct decision *d,
                  struct fault *fault);

/* Indexes more of the data that was written at level 1. */
int rules_reindex(struct state *s, const struct command *c, struct decision *d,
                  struct fault *fault);

/* Sets ledger time back to the leader's clock (rewind.h). Does nothing if that clock disagrees with
 * c->until_ms, or will catch up within a minute. */
int rules_clock_reset(struct state *s, const struct command *c, struct decision *d,
                      struct fault *fault);

/* Replaces the roster by its next revision. */
int rules_roster(struct state *s, const struct command *c, struct decision *d, struct fault *fault);

/* Does nothing if the secret has changed since it was read, so it never undoes a new secret. */
int rules_reencrypt(struct state *s, const struct command *c, struct decision *d,
                    struct fault *fault);

#endif
