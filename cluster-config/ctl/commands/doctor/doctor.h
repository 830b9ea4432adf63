/* florinctl doctor finds what would endanger a running deployment, and changes nothing. facts.c
 * reads the deployment into facts, and checks.c judges those facts without any I/O. A finding is a
 * problem, a warning, or "unchecked" if the facts that a check needs could not be read.
 * docs/operating/troubleshooting.md lists the checks. One thread.
 *
 * The facts are one JSON object, which a bundle saves whole. The object must never hold a secret or
 * a player's data, so facts.c keeps only responses that have neither. Its members are:
 *
 *    time_seconds       this machine's clock
 *    endpoints          each URL that was tried: url, given, certificate_end_seconds, and either
 *                       node and shard, or error. An error may come with http_status, if there was
 *                       a response; with untrusted, if a handshake succeeded only without
 *                       verification; and with hung, if the port is open but its node does not
 *                       answer. Behind the sample proxy, the member proxy counts peers and peers_up
 *    public_endpoints   each URL that was asked as a provider would ask: url,
 *                       certificate_end_seconds, and perhaps generation, or error and untrusted
 *    public_name        name, resolves and elsewhere. The last lists each of the name's addresses
 *                       that is no public endpoint's: address, and ready, node and generation if a
 *                       node answered
 *    nodes              each node's GET /v1/cluster, with endpoint, clock_offset_seconds and
 *                       metrics
 *    shards             the rows of GET /v1/shards, with seq_a_day_ago
 *    providers, gateways, currencies, keys, losing: the API's lists of those names
 *    stops, losses      likewise, from feature level 11. A stop lacks its reason
 *    losses_unanswered  the shards that `losses` lacks
 *    proposals          of history.h; read only if a currency has no max_loss
 *    transactions       `recent` of GET /v1/request-counts, from all nodes
 *    held               of held.h, with `complete` if the list was read to its end
 *    errors             why a list is missing, and under "reports" why no node answered a report
 *
 * A member is absent if it could not be read. */
#ifndef FLORIN_CTL_DOCTOR_H
#define FLORIN_CTL_DOCTOR_H

#include "cluster-config/ctl/client/client.h"

constexpr int DOCTOR_DAY_S = 86400;

/* Where providers reach the deployment. Borrowed; NULL if unknown. */
struct doctor_front {
    const char *urls; /* separated by commas or spaces */
    const char *name;
};

/* Sends only GET requests, each once, and prints nothing. The caller owns the result. */
json_t *doctor_gather(const struct ctl *ctl, struct doctor_front front);

/* Looks up the public name, and probes each of its addresses that is no public endpoint's. Returns
 * the fact public_name, which the caller owns. */
json_t *doctor_follow_name(const struct ctl *ctl, const char *name, const json_t *public_endpoints);

/* A list of {severity, check, shard, text, remedy}, which the caller owns. Pure. */
json_t *doctor_check(const json_t *facts);

/* Whether every shard that answered is at a feature level that has ceilings and stops. */
bool doctor_has_ceilings(const json_t *facts);

/* Whether a node or an endpoint belongs to the shard. */
bool doctor_in_shard(const json_t *facts, const json_t *node, const json_t *shard);

/* Returns the shard's witness: the node whose view of the shard the checks trust. The choice
 * prefers the latest generation, then a leader, then a ready node, then the highest commit index.
 * The result is borrowed, and NULL if no node of the shard answered. */
json_t *doctor_witness(const json_t *facts, const json_t *shard);

#endif
