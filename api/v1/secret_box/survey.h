/* Which nodes of the deployment have which secret box keys, and which keys the stored secrets need.
 * Worker threads; calls block. Functions that return int return 0, or -1 with the problem. */
#ifndef FLORIN_V1_SECRET_BOX_SURVEY_H
#define FLORIN_V1_SECRET_BOX_SURVEY_H

#include "api/monitor/secrets.h"

struct surveyed_node {
    unsigned shard;
    uint64_t id;
    char keys[KEYRING_MAX * (KEY_ID_LEN + 1)]; /* as in the roster; empty if it has none */
    bool reported;
};

struct survey {
    struct surveyed_node nodes[SHARDS_MAX * STATUS_MEMBERS_MAX];
    unsigned n_nodes;             /* 0 if the cluster has no roster and needs none */
    struct secret_counts secrets; /* each count is the highest of any shard */
};

/* Both fail unless every shard answers. Zero the survey first. */
[[nodiscard]] int survey_nodes(struct exchange *x, struct survey *survey);
[[nodiscard]] int survey_secrets(struct exchange *x, struct survey *survey);

/* Writes the members of the response. */
void survey_put(struct exchange *x, const struct survey *survey);

#endif
