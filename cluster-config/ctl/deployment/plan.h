/* Decides what a playbook of the collection florin.cluster may do.
 *
 * Guarantees: as long as the hosts or the workstation's secrets still show what has run, a node id
 * that may have run is never formatted again, and no shard is founded a second time. A stopped node
 * is started only if a playbook formatted it and has not finished with it. Only `replace` changes a
 * role. A plan with a refusal has no steps.
 *
 * The facts, which the collection's modules gather:
 *
 *   action        install, renew, upgrade or replace; restore.h and drill.h have the others
 *   lost, new     for replace: the host of the lost node, and the host of its successor
 *   voting_site   where the first shard is founded
 *   workstation   {box, recipient: digests of box.key and archive.pub; operator_key: bool;
 *                  decryptable: whether archive-identity.txt decrypts for that archive.pub, if
 *                  known. Each host's `archiver` has the same fact for its own archive.pub.}
 *   listed        the ids of the shards that the home shard knows; empty if it has not said
 *   shards        {ID: {cluster_id, secret: digest, authority: bool, founding: bool,
 *                  highest_issued: node id, denied: bool, views: [GET /v1/cluster]}}
 *   hosts         [{name, shard (absent without a node), site, listen: address,
 *                  archives, reports, names_sample, names_remote: bool,
 *                  facts: those of host_facts.py, absent if the host did not answer}]
 *
 * The plan:
 *
 *   refusals, notes   sentences for the operator
 *   nodes         {HOST: {id, format: bool, founder: bool, start: bool, replaces: id, votes: bool}}
 *                 A member also has its role. The playbook leaves the node of any other host alone.
 *   shards        {ID: {founding: bool, founders: [member line], hosts: [HOST],
 *                  commands: [command line of florinctl]}}
 *   archiver      the host whose archiver is to run, or ""
 *   keeps_old_hosts   whether the secrets must go on listing hosts that are no members
 *
 * A pure function, for any thread. */
#ifndef FLORIN_CTL_DEPLOYMENT_PLAN_H
#define FLORIN_CTL_DEPLOYMENT_PLAN_H

#include <jansson.h>

/* Borrows `facts`, and returns a new reference. A missing fact counts as false, 0 or "", but
 * every playbook but the drill refuses a node's host whose facts lack `data`. */
json_t *deployment_plan(json_t *facts);

#endif
