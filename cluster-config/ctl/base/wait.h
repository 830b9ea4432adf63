/* Decides how long florinctl waits for a job whose duration grows with the store, such as a node's
 * catching up. No fixed time limit suits every store, so the wait lasts while the job makes
 * progress.
 *
 * The wait ends when the job has made no progress for --max-idle, or when the total time of an
 * explicit --wait is over. Once a job has been seen to start again more than three times, its
 * advances no longer count as progress, because such a job might never finish.
 *
 * A struct ctl_wait belongs to one thread. */
#ifndef FLORIN_CTL_WAIT_H
#define FLORIN_CTL_WAIT_H

#include "cluster-config/ctl/base/ctl.h"

constexpr int CTL_WAIT_IDLE_MS = 10 * 60 * 1000;

/* How far a job is, in any unit that stays the same during a stage. */
struct ctl_work {
    unsigned stage; /* from 1; 0: nothing is known */
    int64_t done, total;
};

struct ctl_wait {
    uint64_t deadline_ms, idle_ms;
    uint64_t moved_ms, stage_began_ms;
    struct ctl_work first, last; /* the samples between which the rate is measured */
    int64_t opening_done;        /* `done` at the last sample of stage 1, to detect a restart */
    unsigned restarts;
    char left[40]; /* such as ", about 5 min left" for the stage; or empty */
};

/* `idle_ms` applies if neither option was given. */
struct ctl_wait ctl_wait_begin(const struct ctl *ctl, uint64_t idle_ms);

/* Records a sample of the job's progress, and updates w->left. Returns false if the caller should
 * give up. A caller that wants only `left` may start with a zeroed `w`. */
bool ctl_wait_goes_on(struct ctl_wait *w, struct ctl_work work);

#endif
