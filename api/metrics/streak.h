/* A principal's latest transactions that were refused or doubtful since its last booking.
 *
 * The streaks of several nodes add up, and a booking on any of those nodes ends the sum. A streak
 * is plain data, and all zeros is an empty one. Times are Unix time. The functions are pure. */
#ifndef FLORIN_METRICS_STREAK_H
#define FLORIN_METRICS_STREAK_H

#include <stdint.h>

enum { STREAK_FAILURES = 20, CAUSE_CODE_MAX = 31 };

struct streak {
    unsigned n;
    uint64_t at_ms[STREAK_FAILURES]; /* the oldest first */
    char cause[CAUSE_CODE_MAX + 1];  /* of the latest */
};

void streak_note(struct streak *s, uint64_t at_ms, const char *cause);
void streak_add(struct streak *sum, const struct streak *part);

/* Whether STREAK_FAILURES have followed the last booking, the latest within four minutes. One
 * player or a stranger can cause that. */
bool streak_is_failing(const struct streak *s, uint64_t last_booked_ms, uint64_t now_ms);

#endif
