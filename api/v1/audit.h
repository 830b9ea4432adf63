/* Who did what: calls that change the configuration or the cluster leave a record of themselves in
 * the ledger (statemachine/types/action.h). Commands of the ledger take it with them
 * (commands_run). What is no command is put there by audit_record before it is done: what can't be
 * recorded is not done. Only a transfer of leadership goes ahead anyway, by audit_begin.
 *
 * Only what passed the checks of credentials and form leaves a record, so nobody without a key of
 * an operator or platform can make one. Calls that were refused before stand in the node's log. */
#ifndef FLORIN_AUDIT_H
#define FLORIN_AUDIT_H

#include "api/request/submit.h"

/* Puts down that this call is asked for: `call` names it, `subject` (an id, or empty) is what it is
 * about, `note` (printable ASCII, at most NOTE_MAX, or empty) more of it. 0 once that is in the
 * ledger, or -1 and the problem. */
int audit_record(struct exchange *x, const char *call, struct slice subject, struct slice note);

/* Submits such an event to this node's cluster without waiting. It is lost if the cluster cannot
 * commit it within TIMEOUT_MAX_MS. */
void audit_record_later(struct exchange *x, const char *call);

/* For a call that must work while the leader's disk hangs: tries for a moment to record it. 0 and
 * *event, recorded or not, which must go to audit_confirm after the call. Or -1 and the problem,
 * also if the ledger finds the caller's key disabled. */
int audit_begin(struct exchange *x, const char *call, struct slice subject, struct ticket **event);

/* Waits up to a second for the leader to confirm the event, and releases it. Otherwise it logs a
 * warning, goes on as audit_record_later does, and returns false. */
bool audit_confirm(const struct exchange *x, const char *call, struct ticket *event);

#endif
