/* Makes an idle cluster book the bonuses that have expired.
 *
 * The state machine has no timers. Instead, every log entry with a command books some expired
 * bonuses (statemachine/types/bonus/bonus.h). A busy cluster therefore needs no help. If an expiry
 * is due and the leader has no entry in flight, this timer submits a command, one at a time, until
 * no expiry is due. Loop thread. */
#ifndef FLORIN_BONUS_TIMER_H
#define FLORIN_BONUS_TIMER_H

#include "consensus/gate/gate.h"
#include "consensus/replica/replica.h"
#include "statemachine/machine.h"

/* All zero at first. */
struct bonus_timer {
    uint64_t applied_index; /* the applied index at the last submission */
    uint64_t retry_at_ms;   /* monotonic */
};

struct bonus_clocks {
    uint64_t monotonic_ms, unix_ms;
};

/* Call this after each pump, which is at least once a second. */
void bonus_timer_advance(struct bonus_timer *timer, const struct machine *machine,
                         const struct replica *replica, struct gate *gate, struct bonus_clocks now);

#endif
