/* One run of `florin-site failover` or `undo`: it surveys the hosts, asks site_decide, and runs the
 * step, until nothing is left to do. It decides nothing itself. One thread. */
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

/* Surveys the hosts without changing them, shows the plan, and asks. Returns an exit code, and sets
 * *proceed if run_steps is to follow. */
int run_prepare(struct run *run, bool *proceed);

/* Returns an exit code. */
int run_steps(struct run *run);

/* Releases the hosts too. */
void run_release(struct run *run);

#endif
