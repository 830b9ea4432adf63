/* Keeps a large forward step of the system clock out of ledger time.
 *
 * The guard is only in memory, and a node that starts trusts its clock. So the guard cannot detect
 * a clock that was wrong from the start, and a restart accepts a step that the guard was ignoring.
 * Other checks compare the voters' clocks; see docs/operating/clocks.md.
 *
 * A step back from the offset in use is followed, because it ends nothing early. The guard cannot
 * tell a wrong step forward from a right one, such as after the machine was suspended, so it treats
 * both alike. With a CLOCK_STEP_MAX_MS of 60 s, one step of 40 s is accepted, but a second one just
 * after it is ignored until the baseline has risen by 20 s, which takes 2,000 s. */
#include "consensus/replica/clock_guard.h"

#include <sys/param.h>

constexpr int SLEW_DIVISOR = 100;

void clock_guard_trust(struct clock_guard *g, uint64_t now_ms, int64_t offset_ms)
{
    *g = (struct clock_guard){offset_ms, offset_ms, now_ms};
}

int64_t clock_guard_limit(const struct clock_guard *g, int64_t offset_ms)
{
    return offset_ms <= g->baseline_ms + CLOCK_STEP_MAX_MS ? offset_ms : g->accepted_ms;
}

void clock_guard_observe(struct clock_guard *g, uint64_t now_ms, int64_t offset_ms,
                         int64_t cluster_ms)
{
    int64_t agreed_ms = MIN(offset_ms, cluster_ms);
    uint64_t slew_ms;

    /* The margin keeps nodes from ratcheting each other forward by their small differences. */
    if (clock_guard_limit(g, offset_ms) != offset_ms &&
        agreed_ms > g->accepted_ms + CLOCK_STEP_MAX_MS / 2) {
        clock_guard_trust(g, now_ms, agreed_ms);
    }
    g->accepted_ms = clock_guard_limit(g, offset_ms);
    slew_ms = (now_ms - g->slewed_at_ms) / SLEW_DIVISOR;
    g->slewed_at_ms += slew_ms * SLEW_DIVISOR;
    if (g->accepted_ms >= g->baseline_ms) {
        g->baseline_ms = MIN(g->accepted_ms, g->baseline_ms + (int64_t)slew_ms);
    } else if (cluster_ms < g->baseline_ms) {
        g->baseline_ms = MAX(g->accepted_ms, cluster_ms);
    }
}
