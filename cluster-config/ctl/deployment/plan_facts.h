/* The facts from which install, renew, upgrade and replace are planned, read once from the JSON
 * that plan.h describes.
 *
 * Texts and JSON values borrow from that JSON, and struct plan_facts owns every array. A missing
 * text is "". Pure functions, for any thread. */
#ifndef FLORIN_CTL_DEPLOYMENT_PLAN_FACTS_H
#define FLORIN_CTL_DEPLOYMENT_PLAN_FACTS_H

#include <jansson.h>

struct archiver_facts {
    bool is_configured, is_enabled;
    const char *recipient; /* the digest of its archive.pub */
    bool is_decryptable;   /* the workstation has a private key for that file */
};

struct host_facts {
    const json_t *json; /* for the checks of host.h */
    const char *name;
    const char *shard, *site; /* the shard is "" unless the inventory gives the host a node */
    bool for_reports, archives, names_remote;

    /* The rest is known only if the host has answered. */
    bool has_answered;
    bool has_data;
    json_int_t restored_generation; /* of its record of a restore, or 0 */
    json_int_t node_id;             /* in florin.conf */
    const json_t *founders;         /* the member lines there */
    bool is_active, is_enabled;     /* florind's unit */
    bool is_proxied;
    bool is_newcomer;    /* a playbook has formatted its node, and has not finished with it */
    json_int_t replaces; /* the id of the node that the newcomer succeeds, or 0 */
    bool inherits_vote;  /* that node was a voter */
    struct archiver_facts archiver;
};

struct member_facts {
    json_int_t id;
    const char *address, *role;
    const char *version; /* "" if the leader has not heard it */
    bool is_connected;
};

/* What a shard's leader says of its cluster. Without a leader, every number is 0. */
struct leader_facts {
    bool has_answered;
    json_int_t id, highest_member_id, feature_level;
    struct member_facts *members;
    size_t n_members;
};

struct shard_facts {
    const json_t *json; /* for the checks of host.h */
    const char *id, *cluster_id;
    bool has_authority, has_secret; /* on the workstation */
    bool is_founding;               /* the workstation has marked the founding as unfinished */
    bool rejects_key;               /* a node has refused operator.key */
    json_int_t highest_issued;      /* the highest node id that has a certificate */
    struct leader_facts leader;
};

struct plan_facts {
    const char *action;
    const char *lost_host, *new_host; /* for replace */
    const char *voting_site;
    const json_t *workstation; /* for the checks of host.h */
    const char *recipient;     /* the digest of the workstation's archive.pub */
    bool is_decryptable;       /* the workstation has a private key for that file */
    const char **listed;       /* the ids of the shards that the home shard knows */
    struct shard_facts *shards;
    struct host_facts *hosts;
    size_t n_listed, n_shards, n_hosts;
};

struct plan_facts plan_facts_read(json_t *json);
void plan_facts_release(struct plan_facts *facts);

/* NULL if the inventory has no such shard. */
const struct shard_facts *plan_facts_shard(const struct plan_facts *facts, const char *id);

/* The leader's view among a shard's views, or NULL. A leader counts only if no node knows a later
 * generation. */
const json_t *plan_facts_leader(const json_t *views);

#endif
