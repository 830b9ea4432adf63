/* Turns the hosts' JSON facts into the input of site_decide: groups the named hosts by cluster, and
 * numbers each cluster's members. It contacts no host. One thread. */
#ifndef FLORIN_SITE_SURVEY_H
#define FLORIN_SITE_SURVEY_H

#include "cluster-config/site/decide.h"
#include "cluster-config/site/remote.h"
#include "statemachine/base/report.h"

/* The id and the host of each node of one struct site_group, by the node's number there. A roll
 * borrows from the hosts and their facts. */
struct roll {
    const char *cluster;
    unsigned n;
    uint64_t ids[SITE_NODES_MAX];
    struct remote *hosts[SITE_NODES_MAX];
};

struct survey {
    struct site site;
    struct roll archivers, shards[SITE_SHARDS_MAX];
};

/* Fills in the groups and `unknown_host`, and clears the rest. A member's host that is not among
 * the remotes yet is added, as unasked. Returns 0, or -1 with the fault if two named hosts have the
 * same node, if a member's address has no usable host, or if the facts exceed a limit. */
[[nodiscard]] int survey_read(struct survey *survey, struct remotes *remotes, struct fault *fault);

#endif
