/* The state of one plan of a restore. restore.c makes the plan, and restore_old_site.c judges the
 * old hosts and the remote for it. A planner belongs to one call of deployment_plan_restore. */
#ifndef FLORIN_CTL_DEPLOYMENT_RESTORE_PLANNER_H
#define FLORIN_CTL_DEPLOYMENT_RESTORE_PLANNER_H

#include "cluster-config/ctl/deployment/restore_facts.h"

/* The way out of each refusal that an earlier restore causes. It takes the hosts' generation. */
#define STOP_AND_RESTORE_OVER "stop its nodes, and add -e florin_restore_over=%lld."

/* How far an earlier run of the same command has got. */
enum progress {
    PROGRESS_NONE,     /* no host has its record */
    PROGRESS_RECORDED, /* old data may have been set aside, but no restored node has started */
    PROGRESS_MAY_RUN,  /* a restored node may have started */
    PROGRESS_FINISHED, /* every voter has run; `install` and the reopening may still be due */
};

struct restore_planner {
    struct restore_facts facts;
    json_int_t latest_generation; /* that any host knows */
    enum progress progress;
    /* Of this run. It owns `point`, `voters`, `archived` and `damaged`. */
    struct restore_record record;
    json_t *refusals, *notes, *nodes, *shards, *old_hosts;
};

/* Names each host `host`. */
#define each_host(p)                                                                               \
    for (const struct restore_host *host = (p)->facts.hosts;                                       \
         host < (p)->facts.hosts + (p)->facts.n_hosts; host++)

static inline bool goes_back_in_time(const struct restore_planner *p)
{
    return p->facts.time[0] != '\0';
}

/* Takes a key of a remote's listing, "SHARD/HISTORY". */
json_int_t restore_listed_generation(const char *key);

/* Whether the host's node belongs to the restored cluster. Every other host is an old host. */
bool restore_has_placed(const struct restore_planner *p, const struct restore_host *host);

/* Sets the record's `clock`, `archived` and `damaged` to what the hosts show now. */
void restore_record_old_hosts(struct restore_planner *p);

/* The checks append to the planner's refusals and notes. */

/* Returns whether the old host is known to run no node. */
bool restore_check_stopped(struct restore_planner *p, const struct restore_host *host);

/* The old host must be stopped, and have no transaction that the restore would drop unasked. */
void restore_check_old_host(struct restore_planner *p, const struct restore_host *host);

/* No old cluster may have uploaded since the plan. `listing` is this run's latest. */
void restore_check_remote(struct restore_planner *p, json_t *listing);

#endif
