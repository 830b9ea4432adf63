/* The wait for a job that grows with the store. It ends when the job has made no progress for
 * --max-idle, or when the total time of an explicit --wait is over. A job that keeps starting again
 * makes no progress. One thread. */
#ifndef FLORIN_CTL_WAIT_H
#define FLORIN_CTL_WAIT_H

#include "cluster-config/ctl/base/ctl.h"

enum { CTL_WAIT_IDLE_MS = 10 * 60 * 1000 };

/* How far a job is, in any unit that stays the same during a stage. */
struct ctl_work {
    unsigned stage; /* from 1; 0: nothing is known */
    int64_t done, total;
};

struct ctl_wait {
    uint64_t deadline_ms, idle_ms;
    uint64_t moved_ms, stage_began_ms;
    struct ctl_work first, last; /* of the current stage */
    int64_t opening_done;        /* at the last look at stage 1 */
    unsigned restarts;
    char left[40]; /* such as ", about 5 min left" for the stage; or empty */
};

/* `idle_ms` applies if neither option was given. */
struct ctl_wait ctl_wait_begin(const struct ctl *ctl, uint64_t idle_ms);

/* Takes a new look at the job. False: give up. A zeroed `w` will do to get only `left`. */
bool ctl_wait_goes_on(struct ctl_wait *w, struct ctl_work work);

#endif
