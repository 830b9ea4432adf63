/* The checks that several playbooks share, mostly whether they may take charge of a host. The
 * functions borrow the facts of plan.h, and append their objections to `refusals`. Pure functions,
 * for any thread. */
#ifndef FLORIN_CTL_DEPLOYMENT_HOST_H
#define FLORIN_CTL_DEPLOYMENT_HOST_H

#include <jansson.h>

/* A host that has answered must say whether it has data, or it would be taken for an empty one. */
void deployment_check_data_known(const json_t *host, json_t *refusals);

/* The host must either have no configuration and no data, or belong to this shard and have the
 * workstation's cluster secret and secret box key. */
void deployment_check_owner(const json_t *workstation, const json_t *shard, const json_t *host,
                            json_t *refusals);

/* A playbook may take over a member that was set up by hand only if the member would lose no
 * listener. If the member has its own haproxy.cfg, the operator must name the file that replaces
 * it. */
void deployment_check_adoption(const json_t *host, json_t *refusals);

/* Refuses a host with an unfinished restore, which only the playbook `restore` may continue. */
void deployment_check_restore(const json_t *host, json_t *refusals);

/* A restore needs the shard's certificate authority and cluster secret. Returns whether the
 * workstation has both. */
bool deployment_check_secrets(const char *id, const json_t *shard, json_t *refusals);

/* A restored site encrypts its archive for archive.pub, so the secrets need its private key. A note
 * says so if the workstation could not try that key. */
void deployment_check_recipient(const json_t *workstation, json_t *refusals, json_t *notes);

/* The inventory must have exactly the shards of `plan`, which is the output of `restore-plan`.
 * Nothing is checked if `plan` is NULL. */
void deployment_check_points(const json_t *shards, const json_t *plan, json_t *refusals);

#endif
