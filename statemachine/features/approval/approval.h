/* Allowances and approvals: the four-eyes rule for staff. A key may have an allowance, which is the
 * amount of each currency that its principal may move in one UTC day. A command that exceeds what
 * is left of the allowance is not executed. It is stored as an approval, which a second person
 * approves or rejects. With an allowance of 500, a correction of 300 is booked at once, and a
 * second correction of 300 on the same day waits.
 *
 * This check wraps the other rules, which know nothing of it: `execute` decides a command as if
 * there were no allowances. The command's *charge*, the amount that counts against the allowance,
 * is measured by a trial run (rehearsal.h). allowance.c handles the request, and approve.c the
 * second person's decision.
 *
 * Guarantees:
 * - What a principal's keys with an allowance move on one UTC day of ledger time never exceeds the
 *   largest of those allowances. Approved operations do not count.
 * - An approval applies its operation at most once, and only with the charge that the approver was
 *   shown. The exception is a bonus that the operation forfeits, whose funds may have changed by
 *   play since the request.
 * - A key with an allowance gets no session token and sets no password. With those, its holder
 *   could bet a player's balance without any limit.
 *
 * Return values and threads are as in rules.h. */
#ifndef FLORIN_FEATURE_APPROVAL_H
#define FLORIN_FEATURE_APPROVAL_H

#include "statemachine/features/approval/rehearsal.h"
#include "statemachine/features/approval/state_approval.h"
#include "statemachine/rules/shard/rules_shard.h"

/* Executes the command, or stores it as a pending approval if its charge exceeds what is left of
 * its key's allowance. The command must name its key. */
void rules_within_allowance(rule_fn *execute, struct state *s, const struct command *c,
                            struct decision *d);

/* COMMAND_APPROVE and COMMAND_REJECT. */
void rules_decide_approval(rule_fn *execute, struct state *s, const struct command *c,
                           struct decision *d);

typedef void rule_runner(rule_fn *rule, struct state *s, const struct command *c,
                         struct decision *d);

/* Calls `run` with `rule`, and attributes the resulting records to the person who sent the command.
 * A new payment that staff enter for a gateway is decided among that gateway's ids, so that the id
 * has one outcome whoever reports the payment. The records of such a payment name the person as
 * their actor. So do the records with which staff resolve an unallocated payment. */
void rules_for_person(rule_runner *run, rule_fn *rule, struct state *s, const struct command *c,
                      struct decision *d);

/* Whether nothing is left for this operation to do, now or later: 1, 0 or -1. */
typedef int obsolete_fn(const struct state *s, const struct command *operation,
                        struct fault *fault);

/* QUERY_APPROVALS, which shows a pending approval of an obsolete operation as superseded. The
 * payload is appended to `out`. 0, or -1 if the replica is broken. */
[[nodiscard]] int query_approvals(struct state *s, const struct query *q, obsolete_fn *is_obsolete,
                                  struct bytes *out, struct answer *a, struct fault *fault);

/* The number of approvals that have ever been requested on this shard. */
uint64_t approval_count(const struct state *s);

#endif
