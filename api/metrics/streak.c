/* Keeps and adds up streaks of failures; streak.h has the contract. */
#include "api/metrics/streak.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

constexpr int RECENT_MS = 240000;

/* Keeps the latest times, in order. Returns whether `at_ms` is now the latest. */
static bool insert(struct streak *s, uint64_t at_ms)
{
    assert(s->n <= STREAK_FAILURES);
    if (s->n == STREAK_FAILURES) {
        if (at_ms < s->at_ms[0]) {
            return false;
        }
        s->n--;
        memmove(s->at_ms, s->at_ms + 1, s->n * sizeof *s->at_ms);
    }
    unsigned i = s->n++;

    for (; i > 0 && s->at_ms[i - 1] > at_ms; i--) {
        s->at_ms[i] = s->at_ms[i - 1];
    }
    s->at_ms[i] = at_ms;
    return i == s->n - 1;
}

void streak_note(struct streak *s, uint64_t at_ms, const char *cause)
{
    if (insert(s, at_ms)) {
        snprintf(s->cause, sizeof s->cause, "%s", cause);
    }
}

void streak_add(struct streak *sum, const struct streak *part)
{
    for (unsigned i = 0; i < part->n; i++) {
        streak_note(sum, part->at_ms[i], part->cause);
    }
}

bool streak_is_failing(const struct streak *s, uint64_t last_booked_ms, uint64_t now_ms)
{
    return s->n == STREAK_FAILURES && s->at_ms[0] >= last_booked_ms &&
           s->at_ms[s->n - 1] + RECENT_MS > now_ms;
}
