/* What an approval does to the player's money, in words. It can differ from the request's amount.
 * These functions only inform: a read that fails never fails the command. One thread. */
#ifndef FLORIN_CTL_APPROVAL_RESULT_H
#define FLORIN_CTL_APPROVAL_RESULT_H

#include "cluster-config/ctl/client/client.h"

/* Returns a new string, or NULL if the request's own fields say it all. `approval` is a response
 * of the API. A pending one without `effects` is previewed first, if the key may approve it. */
json_t *ctl_approval_result(struct ctl *ctl, const json_t *approval);

/* Prints what the approver of a pending request should know about its transaction: a write-off
 * since a payout was requested, or that a void has nothing left to reverse. */
void ctl_warn_of_subject(struct ctl *ctl, const json_t *approval);

#endif
