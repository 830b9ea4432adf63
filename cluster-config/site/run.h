/* One run of `florin-site failover` or `undo`. It has two phases:
 *  1. run_prepare inspects the hosts without changing them. For a failover it shows the plan, and
 *     asks the operator unless --yes is given.
 *  2. run_steps claims the hosts that answer, which cancels the steps of earlier runs (host.h). It
 *     then repeats: ask site_decide, run that step on the hosts, and get their facts again.
 *
 * The run ends when nothing is left to do, or at the first refusal or failed step. Each step is
 * chosen from the hosts' facts (decide.h), so a run that has failed can be repeated. One thread. */
#ifndef FLORIN_SITE_RUN_H
#define FLORIN_SITE_RUN_H

#include "cluster-config/site/survey.h"

enum { SITE_DONE = 0, SITE_FAILED = 1, SITE_USAGE = 2 };

struct run {
    /* From the command line. The texts are borrowed. */
    struct remotes remotes;
    const char *config, *archive, *identity, *key;
    bool undo, bare_fenced, dry_run, yes, force;
    bool new_archive; /* as in struct site */

    struct survey survey;
    struct site_plan plan;
    json_t *other_shards; /* for each shard without a named host, whether it serves */
    bool admitted;
    int key_file;
    char id[24], limit_s[16];
};

/* Phase 1. Returns an exit code, and sets *proceed if the caller is to call run_steps. */
int run_prepare(struct run *run, bool *proceed);

/* Phase 2. Returns an exit code. */
int run_steps(struct run *run);

/* Releases the run's hosts and `other_shards`, but not *run itself. */
void run_release(struct run *run);

#endif
