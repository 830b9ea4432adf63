/* Submits commands and queries to the ledger for a request, in any dialect.
 *
 * Worker threads. x->timeout_ms bounds each wait, but one call may wait several times, as for an
 * audit event and then for the command. Functions that return int return 0, or -1 with the problem
 * set. After 0 the result borrows from *held, which the caller releases with ticket_release. After
 * -1 nothing is held. */
#ifndef FLORIN_REQUEST_SUBMIT_H
#define FLORIN_REQUEST_SUBMIT_H

#include "api/request/shard_choice.h"

/* The caller, for the audit log. Borrows from the exchange. */
struct actor audit_actor(const struct exchange *x);

/* Applies one command. A rejection by the ledger is a problem. */
[[nodiscard]] int commands_run(struct exchange *x, struct command *c, struct ticket **held,
                               struct outcome *outcome);

/* The same, for a caller that does not read the outcome. Nothing is held. */
[[nodiscard]] int commands_apply(struct exchange *x, struct command *c);

/* Writes the audit event `call` on the player's shard, for a command that is about to be sent. Its
 * detail is `words`, which is empty or ends with a space, and then the names of the command. */
[[nodiscard]] int commands_audit(struct exchange *x, const char *call, const char *words,
                                 const struct command *c, struct slice player);

/* Two steps of commands_run, for use before and after routing_submit. commands_ask completes the
 * command, chooses its shard and encodes it into a new ticket. The caller releases that ticket, and
 * so can still read the outcome after commands_outcome has reported a rejection. */
[[nodiscard]] int commands_ask(struct exchange *x, struct command *c, struct ticket **ticket);
[[nodiscard]] int commands_outcome(const struct ticket *t, struct outcome *outcome,
                                   struct problem *problem);

/* Runs one query. A result of "not found" is a problem. */
[[nodiscard]] int reads_ask(struct exchange *x, enum ticket_kind kind, const struct query *q,
                            struct ticket **held, struct answer *a);

/* This node's view of the cluster. */
[[nodiscard]] int ask_status(struct exchange *x, struct cluster_status *status);

#endif
