/* florinctl doctor: facts.c reads the deployment, and checks.c judges it from those facts alone.
 * One thread.
 *
 * The facts are one JSON object, which a bundle saves whole. It must never hold a secret or a
 * player's data, so facts.c keeps only responses that have neither.
 *
 *   time_seconds   this machine's clock
 *   endpoints      each URL that was tried: url, given, certificate_end_seconds, and either node
 *                  and shard, or error. With an error comes http_status if there was a response,
 *                  or untrusted if a handshake succeeded only without verification, or hung if the
 *                  port is open and the node behind it does not answer. Behind the sample proxy,
 *                  proxy has the number of its peers, and peers_up
 *   public_endpoints      each URL that was asked as a provider would: url,
 *                  certificate_end_seconds, and perhaps generation, or error and untrusted
 *   public_name    name; resolves; and elsewhere, which has each of the name's addresses that is no
 *                  public endpoint's: address, and ready, node and generation if a node answered
 *   nodes          each node's GET /v1/cluster, with endpoint, clock_offset_seconds and metrics
 *   shards         the rows of GET /v1/shards, with seq_a_day_ago
 *   providers, gateways, currencies      those lists
 *   errors         why a list is missing, and under "reports" why no node answered a report
 *
 * A member is absent if it could not be read. */
#ifndef FLORIN_CTL_DOCTOR_H
#define FLORIN_CTL_DOCTOR_H

#include "cluster-config/ctl/client/client.h"

enum { DOCTOR_DAY_S = 86400 };

/* Where providers reach the deployment. Borrowed; NULL if unknown. */
struct doctor_front {
    const char *urls; /* separated by commas or spaces */
    const char *name;
};

/* Sends only GET requests, each once, and prints nothing. The caller owns the result. */
json_t *doctor_gather(const struct ctl *ctl, struct doctor_front front);

/* The fact public_name, which the caller owns. */
json_t *doctor_follow_name(const struct ctl *ctl, const char *name, const json_t *public_endpoints);

/* A list of {severity, check, shard, text, remedy}, which the caller owns. Pure. */
json_t *doctor_check(const json_t *facts);

/* Whether a node or an endpoint belongs to the shard. */
bool doctor_in_shard(const json_t *facts, const json_t *node, const json_t *shard);

/* The node whose view of the shard counts: the newest leader, or else any node. Borrowed; NULL if
 * no node of the shard answered. */
json_t *doctor_witness(const json_t *facts, const json_t *shard);

#endif
