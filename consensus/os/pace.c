/* Decides when background work yields to bets; pace.h has the contract.
 *
 * Pressure measures this node against its own recent best, and not against a fixed latency. A disk
 * that is slow but steady therefore causes no pressure. Nodes do not share their pressure, and only
 * a leader measures commits.
 *
 * Pacing is cooperative: a job rests only when it calls pace_yield or pace_rest_us. One rest lasts
 * at most PACE_REST_MAX_US, so a job whose steps take over 33 ms gets more than its quarter. Pacing
 * stops no job altogether, so a job makes progress even under lasting pressure. A snapshot transfer
 * does not rest, but sends at a quarter of its rate limit. Without such a limit, it does not
 * yield. */
#include "consensus/os/pace.h"

#include <sys/param.h>
#include <unistd.h>

#include "consensus/os/monotonic.h"

static uint64_t note_quiet_us(struct quiet_latency *q, uint64_t took_us, uint64_t now_us)
{
    if (now_us >= q->period_ends_us) {
        q->previous_us = q->period_ends_us > 0 ? q->current_us : took_us;
        q->current_us = took_us;
        q->period_ends_us = now_us + PRESSURE_QUIET_MS * UINT64_C(1000);
    }
    q->current_us = MIN(q->current_us, took_us);
    return MIN(q->current_us, q->previous_us);
}

static void extend(atomic_uint_fast64_t *until_us, uint64_t took_us, uint64_t limit_us,
                   uint64_t now_us)
{
    if (took_us > limit_us) {
        const uint64_t from_us = MAX(*until_us, now_us);

        *until_us = MIN(from_us + PRESSURE_FACTOR * (took_us - limit_us),
                        now_us + PRESSURE_MS * UINT64_C(1000));
    }
}

/* If two threads note at once, one excess may be lost, which does no harm. */
void pressure_note(struct pressure *p, enum latency_kind kind, uint64_t took_us, uint64_t now_us)
{
    if (p == NULL) {
        return;
    }
    const uint64_t quiet_us = note_quiet_us(&p->quiet[kind], took_us, now_us);
    const uint64_t idle_us = now_us + PRESSURE_IDLE_MS * UINT64_C(1000);

    extend(&p->slow_until_us, took_us, 2 * quiet_us + PRESSURE_MARGIN_US, now_us);
    extend(&p->high_until_us, took_us, 2 * quiet_us + PRESSURE_HIGH_MARGIN_US, now_us);
    p->until_us = MIN(p->slow_until_us, idle_us);
}

bool pressure_is_on(const struct pressure *p, uint64_t now_us)
{
    return p != NULL && now_us < p->until_us;
}

bool pressure_is_high(const struct pressure *p, uint64_t now_us)
{
    return pressure_is_on(p, now_us) && now_us < p->high_until_us;
}

struct work_pace pace_begin(const struct pressure *pressure)
{
    return (struct work_pace){pressure, monotonic_us()};
}

uint64_t pace_rest_us(struct work_pace *pace, uint64_t now_us)
{
    if (now_us < pace->began_us + PACE_STEP_US) {
        return 0;
    }
    uint64_t rest_us = pressure_is_on(pace->pressure, now_us)
                           ? MIN((PACE_SLOWDOWN - 1) * (now_us - pace->began_us), PACE_REST_MAX_US)
                           : 0;

    pace->began_us = now_us + rest_us;
    return rest_us;
}

void pace_yield(struct work_pace *pace)
{
    uint64_t rest_us = pace_rest_us(pace, monotonic_us());

    if (rest_us > 0) {
        usleep((useconds_t)rest_us);
        pace->began_us = monotonic_us();
    }
}
