/* The checks that several playbooks share, mostly whether they may take charge of a host. The
 * functions borrow the facts of plan.h, and append their objections to `refusals`. Pure functions,
 * for any thread. */
#ifndef FLORIN_CTL_DEPLOYMENT_HOST_H
#define FLORIN_CTL_DEPLOYMENT_HOST_H

#include <jansson.h>
#include <stdbool.h>

/* The host must be bare, or belong to this shard and have the workstation's secrets. */
void deployment_check_owner(const json_t *workstation, const json_t *shard, const json_t *host,
                            json_t *refusals);

/* A member that was set up by hand must not lose a listener or its proxy's rules. */
void deployment_check_adoption(const json_t *host, json_t *refusals);

/* Only the playbook restore may continue its work. */
void deployment_check_restore(const json_t *host, json_t *refusals);

/* A restore needs the shard's authority and secret. Returns whether the workstation has them. */
bool deployment_check_secrets(const char *id, const json_t *shard, json_t *refusals);

/* The inventory must have exactly the shards of `plan`, the output of `restore-plan`, or NULL. */
void deployment_check_points(const json_t *shards, const json_t *plan, json_t *refusals);

#endif
