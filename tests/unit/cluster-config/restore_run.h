/* What one run of the playbook restore sees of the site in restore_world.h, as the facts that the
 * real planner reads. One thread. */
#ifndef FLORIN_TEST_RESTORE_RUN_H
#define FLORIN_TEST_RESTORE_RUN_H

#include "tests/unit/cluster-config/restore_world.h"

/* One run of the playbook. */
struct run {
    struct restore_command command;
    struct secrets *secrets;
    unsigned hidden; /* the hosts that run, but that this workstation cannot reach */
    int writes_left;
    bool is_refused, must_resume;
    json_t *point, *planned_remote, *remote;
};

/* The host's name in the facts and in a plan. */
const char *world_host_name(const struct world *w, const struct host *h);

/* The host's bit in a set of hosts, such as an inventory. */
unsigned world_host_bit(const struct world *w, const struct host *h);

/* A time as the facts write it. The caller owns it. */
json_t *world_time_text(uint64_t time_ms);

/* Whether the host would answer this run. */
bool run_reaches(const struct world *w, const struct run *r, const struct host *h);

/* Whether the host answers, and the run's inventory or secrets list it. */
bool run_reads(const struct world *w, const struct run *r, const struct host *h);

/* The facts for the play of that step, without their `action`. The caller owns them, but they share
 * values with the world and the run. */
json_t *run_facts(struct world *w, const struct run *r, const char *step);

#endif
