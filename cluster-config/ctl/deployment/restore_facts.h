/* The facts from which a restore is planned, read once from the JSON that restore.h describes.
 *
 * Every pointer borrows from that JSON. A missing text is "", and a missing object is NULL. Ledger
 * times are in RFC 3339 with milliseconds, so they compare as text. Pure functions, for any thread.
 */
#ifndef FLORIN_CTL_DEPLOYMENT_RESTORE_FACTS_H
#define FLORIN_CTL_DEPLOYMENT_RESTORE_FACTS_H

#include <jansson.h>

enum { RESTORE_VOTERS_MIN = 3, RESTORE_VOTERS_MAX = 5 }; /* of each shard */

/* One attempt to restore. The hosts keep it in /etc/florin/restore.json, and beside staged data. */
struct restore_record {
    json_int_t generation; /* that the restored cluster gets; 0: there is no record, or no point */
    json_int_t after;      /* the latest generation that the hosts knew before this restore */
    const char *clock;     /* the latest ledger time that an old node had */
    json_t *request;       /* the operator's options */
    json_t *point;         /* the output of `restore-plan` */
    json_t *voters;        /* {HOST: node id} */
    json_t *remote;        /* the remote's listing from which the point was planned */
    json_t *archived;      /* a listing of what the old hosts' local archives had by then */
    json_t *damaged;       /* {HOST: true} for each node that could not be read to its end */
    bool finished;         /* before 1.0.0, a finished record kept only generation and request */
};

/* One shard's point in a plan of `restore-plan`. */
struct restore_point {
    const char *shard, *history, *cluster, *time, *digest;
    json_int_t index, seq;
};

struct restore_host {
    const json_t *json; /* for the checks of host.h */
    const char *name;
    const char *shard, *site; /* the shard is "" unless the inventory gives the host a node */
    bool for_reports;
    bool is_remembered;     /* the secrets list it as a host of the cluster */
    const char *address_of; /* if it is only an address: the name that once led there */
    bool is_fenced;
    bool runs;           /* by its own word, or because a node answers at its ports */
    bool admits_running; /* by its own word */

    /* The rest is known only if the host could be read. */
    bool is_read;
    const char *cluster_id; /* in florin.conf */
    json_int_t node_id;     /* likewise */
    bool has_data, has_log;
    bool is_newcomer;                 /* a playbook has begun to give it a new node */
    json_int_t generation, successor; /* of its data, as in lineage.h */
    const char *clock;                /* the ledger time of its stopped node, if that can be read */
    bool has_lost_end;                /* of its log, so that `clock` may be too early */
    json_t *archived;                 /* {SHARD: {history, index}}: where its own archive ends */
    struct restore_record record, staged;
};

struct restore_facts {
    const char *step;
    json_int_t over;
    json_t *request;
    const char *site, *time; /* of the request */
    json_t *point;           /* NULL until this run has planned */
    json_t *planned_remote;  /* the listing from which this run has planned */
    json_t *remote;          /* this run's latest listing, or NULL */
    const json_t *workstation;
    json_t *shards;
    struct restore_host *hosts; /* owned */
    size_t n_hosts;
};

/* What the leaders of one generation report. A follower's phase does not count, because a node that
 * has yet to get the ledger calls itself open. */
struct restored_cluster {
    bool answers, is_resending, has_opened; /* each holds if it does for any shard */
    const char *silent_shard;               /* a shard without such a leader, or NULL */
};

/* `shards` is the fact of plan.h. */
struct restored_cluster restored_cluster_read(json_t *shards, json_int_t generation);

struct restore_facts restore_facts_read(json_t *facts);
void restore_facts_release(struct restore_facts *facts);

/* NULL if no host has that name. */
const struct restore_host *restore_host_named(const struct restore_facts *facts, const char *name);

/* Whether the inventory lets the host vote in that shard, if that site is restored. */
bool restore_host_may_vote(const struct restore_host *host, const char *shard, const char *site);

/* A new reference. */
json_t *restore_record_to_json(const struct restore_record *record);

/* `plan` is the output of `restore-plan`, or NULL. */
size_t restore_point_count(const json_t *plan);
struct restore_point restore_point_at(const json_t *plan, size_t i);

#endif
