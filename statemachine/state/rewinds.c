/* Applies clock resets from feature level 4 on; rewinds.h has the contract.
 *
 * Each reset is applied in turn, because the time that a deadline had left depends on the clock at
 * that reset. The list is never shortened, because a row may keep an old stamp for ever. That sets
 * it apart from s->resets, which has only the latest resets, and serves the times of records. Code
 * that reads a stored deadline without the row's getter sees the time by the wrong clock. */
#include "statemachine/state/rewinds.h"

#include <assert.h>
#include <sys/param.h>

uint64_t rewind_deadline(uint64_t deadline_ms, uint64_t from_ms, uint64_t to_ms)
{
    if (deadline_ms <= to_ms || deadline_ms == HOLD_NEVER) {
        return deadline_ms;
    }
    return to_ms + (deadline_ms > from_ms ? deadline_ms - from_ms : 0);
}

uint64_t rewinds_deadline(const struct state *s, uint32_t stamp, uint64_t deadline_ms)
{
    for (size_t i = stamp; i < rewinds_count(s); i++) {
        const uint8_t *reset = s->rewinds.base + i * REWIND_BYTES;

        deadline_ms = rewind_deadline(deadline_ms, load_le64(reset), load_le64(reset + 8));
    }
    return deadline_ms;
}

uint64_t rewinds_earliest_ms(const struct state *s, uint32_t stamp)
{
    uint64_t earliest_ms = UINT64_MAX;

    assert(stamp < rewinds_count(s));
    for (size_t i = stamp; i < rewinds_count(s); i++) {
        earliest_ms = MIN(earliest_ms, load_le64(s->rewinds.base + i * REWIND_BYTES + 8));
    }
    return earliest_ms;
}
