/* Returns a restored cluster to service (types/reopening/phase.h).
 *
 * A restore loses the newest transactions. Providers and gateways still have them, but resend them
 * in no common order, and the rejections of an open cluster are final. A bet that overtook its
 * deposit would be rejected for good, while its win would be paid. A cluster can therefore return
 * in three phases:
 *   closed   only staff work; other money requests get VERDICT_CLUSTER_CLOSED
 *   resend   money is booked as resend.h describes; logins and new sessions still wait
 *   open     normal service
 *
 * A cluster does not open while listed transactions are unresolved, unless the operator forces it
 * to. docs/operating/reopening-cases.md has the rules. Return values and threads are as in
 * rules.h. */
#ifndef FLORIN_FEATURE_REOPENING_H
#define FLORIN_FEATURE_REOPENING_H

#include "statemachine/features/reopening/state_reopening.h"
#include "statemachine/rules/shard/rules_shard.h"

/* COMMAND_RESTORE. Closes the cluster if the operator asked for that, or if the restored state was
 * not open. Also ends all pending approvals and sign-ons. */
rule_fn rules_restore;
rule_fn rules_open;

/* Takes the place of rules_on_shard while the cluster is not open. */
void rules_while_reopening(rule_fn *rule, struct state *s, const struct command *c,
                           struct decision *d);

/* QUERY_REOPENING and QUERY_WAIVED. The payload is appended to `out`. 0, or -1 if the replica is
 * broken. */
[[nodiscard]] int query_reopening(struct state *s, const struct query *q, struct bytes *out,
                                  struct answer *a, struct fault *fault);

/* Whether the query would show a game a balance that lacks the lost transactions. */
bool query_must_wait(const struct state *s, const struct query *q);

#endif
