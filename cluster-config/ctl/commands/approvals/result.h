/* Describes in words what an approval does to the player's money. The effect can differ from the
 * requested amount. For example, the void of a win of 100 takes only 30 from a player who has 30
 * left, and the casino may write off the other 70.
 *
 * These functions only inform, so a read that fails never fails the command. One thread. */
#ifndef FLORIN_CTL_APPROVAL_RESULT_H
#define FLORIN_CTL_APPROVAL_RESULT_H

#include "cluster-config/ctl/client/client.h"

/* Returns a new JSON string, or NULL if there is nothing to add to the request's own fields.
 * `approval` is a response of the API. For a pending request without `effects`, the function asks
 * for a dry run, which succeeds only if the key may approve the request. */
json_t *ctl_approval_result(struct ctl *ctl, const json_t *approval);

#endif
