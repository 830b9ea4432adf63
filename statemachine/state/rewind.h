/* A clock reset: sets ledger time back after it has run ahead under a wrong clock. See
 * docs/operating/clocks.md.
 *
 * No record changes, but the state has deadlines that were set by the wrong clock:
 * - Holds and sessions keep the time that they had left, so what has expired stays expired. If time
 *   goes back by a year, a hold that had an hour left still expires in an hour.
 * - A pending increase of a limit waits for at most one more cooling-off period. The usage of a
 *   limit carries over, but not usage that a later period under the wrong clock has replaced.
 * - An approval expires after at most APPROVAL_TTL_MS more, and one that had lapsed may return.
 * - Exclusions and blocks keep their dates.
 *
 * Loop thread. */
#ifndef FLORIN_REWIND_H
#define FLORIN_REWIND_H

#include "statemachine/state/state.h"

/* Sets the time to `to_ms`. With `rewrites`, as below level 4, this scans four tables and rewrites
 * their rows, so its duration grows with the state. Otherwise it notes the reset, and those rows
 * are adjusted when they are read (rewinds.h). Returns 0, or -1 if the replica is broken. */
[[nodiscard]] int state_rewind(struct state *s, uint64_t to_ms, bool rewrites, struct fault *fault);

/* Whether time was set back after record `seq`, so that the deadlines which the record set may have
 * moved. */
bool state_rewound_since(const struct state *s, uint64_t seq);

#endif
