/* Allowances and approvals. They surround the other rules: `execute` decides a command as if
 * neither existed. Return values and threads are as in rules.h.
 *
 * Guarantees: what a principal's keys with an allowance move on one UTC day of ledger time never
 * exceeds the largest of those allowances. An approval applies its operation at most once, and only
 * with the charge that it shows, but for what play has made of a bonus that it forfeits. A key with
 * an allowance gets no means to bet as a player. */
#ifndef FLORIN_FEATURE_APPROVAL_H
#define FLORIN_FEATURE_APPROVAL_H

#include "statemachine/features/approval/state_approval.h"
#include "statemachine/rules/shard/rules_shard.h"

/* For a command that names its key. Executes it, or makes it wait for an approval. */
void rules_within_allowance(rule_fn *execute, struct state *s, const struct command *c,
                            struct decision *d);

/* COMMAND_APPROVE and COMMAND_REJECT. */
void rules_decide_approval(rule_fn *execute, struct state *s, const struct command *c,
                           struct decision *d);

typedef void rule_runner(rule_fn *rule, struct state *s, const struct command *c,
                         struct decision *d);

/* Calls `run`. A new payment with `staff` is decided as the gateway's own, so that its id has one
 * outcome whoever reports it. Its records name the person as their actor, as do those of a
 * resolved unallocated payment. */
void rules_for_person(rule_runner *run, rule_fn *rule, struct state *s, const struct command *c,
                      struct decision *d);

/* Whether nothing is left for this operation to do, now or later: 1, 0 or -1. */
typedef int obsolete_fn(const struct state *s, const struct command *operation,
                        struct fault *fault);

/* QUERY_APPROVALS, which shows a pending approval of an obsolete operation as superseded. The
 * payload is appended to `out`. 0, or -1 if the replica is broken. */
int query_approvals(struct state *s, const struct query *q, obsolete_fn *is_obsolete,
                    struct bytes *out, struct answer *a, struct fault *fault);

/* How many approvals have ever been requested on this shard. */
uint64_t approval_count(const struct state *s);

#endif
