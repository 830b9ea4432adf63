/* Decides how long florinctl waits for a long job; wait.h has the contract.
 *
 * --wait alone lifts the default limit on idle time, so even a stalled job gets the whole time that
 * the operator has given. With --max-idle as well, the limit that is reached first ends the wait.
 *
 * Only a rise of `done` within one stage counts as progress. A new stage does not, and neither does
 * a sample of stage 0, so a wait for a job that reports nothing is a plain timeout. The estimate of
 * the time left is only for display. Nothing here sleeps or stops the job: the caller polls, and
 * decides what giving up means. */
#include "cluster-config/ctl/base/wait.h"

constexpr int RESTARTS_MAX = 3;

struct ctl_wait ctl_wait_begin(const struct ctl *ctl, uint64_t idle_ms)
{
    struct ctl_wait w = {.deadline_ms = UINT64_MAX, .idle_ms = idle_ms, .moved_ms = ctl_now_ms()};

    if (ctl->options.wait_ms != 0) {
        w.deadline_ms = w.moved_ms + ctl->options.wait_ms;
        w.idle_ms = UINT64_MAX;
    }
    if (ctl->options.max_idle_ms != 0) {
        w.idle_ms = ctl->options.max_idle_ms;
    }
    return w;
}

/* Estimates the time left from the rate at which the remaining work shrinks. The rate of `done`
 * would mislead, because the total may grow too, as a log does under load. */
static void estimate(struct ctl_wait *w, uint64_t now_ms)
{
    const double left = (double)w->last.total - (double)w->last.done;
    const double gained = (double)w->first.total - (double)w->first.done - left;

    if (left > 0 && gained > 0) {
        const double left_s = left / gained * (double)(now_ms - w->stage_began_ms) / 1000;
        const bool in_minutes = left_s >= 120;

        snprintf(w->left, sizeof w->left, ", about %.0f %s left", in_minutes ? left_s / 60 : left_s,
                 in_minutes ? "min" : "s");
    }
}

bool ctl_wait_goes_on(struct ctl_wait *w, struct ctl_work work)
{
    const uint64_t now_ms = ctl_now_ms();

    w->left[0] = '\0';
    if (work.stage == 1) {
        /* Only a fall below half counts as a restart. A small step back may be another node's older
         * view of the same job. */
        w->restarts += work.done < w->opening_done / 2;
        w->opening_done = work.done;
    }
    if (work.stage != 0) {
        if (work.stage != w->last.stage || work.done < w->last.done) {
            w->first = work;
            w->stage_began_ms = now_ms;
        } else if (work.done > w->last.done && w->restarts <= RESTARTS_MAX) {
            w->moved_ms = now_ms;
        }
        w->last = work;
        estimate(w, now_ms);
    }
    return now_ms < w->deadline_ms && now_ms - w->moved_ms < w->idle_ms;
}
