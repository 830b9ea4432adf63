/* Counts one provider's surge and its history; surge.h has the contract.
 * tests/losses/simulate.c counts the false pages that these numbers cause. */
#include "node/reporting/surge.h"

#include <assert.h>
#include <sys/param.h>

enum {
    RECORD_FACTOR = 2,
    STAKES_DIVISOR = 100,
    HOLDS_WITHIN_MS = 5 * 60 * 1000,
    DAY_MS = 24 * 60 * 60 * 1000,
    HISTORY_DELAY_MS = 6 * 60 * 60 * 1000,
};

/* The sum of the window's quarters. */
struct window {
    uint64_t first_seq;
    wide_sum loss_minor;
    int64_t largest_minor;
    bool has_holds;
};

static struct window window_at(const struct surge *s, int64_t now_ms)
{
    struct window w = {.first_seq = UINT64_MAX};

    for (const struct surge_quarter *q = s->quarters; q < s->quarters + 2; q++) {
        if (q->first_seq != 0 && q->number >= now_ms / SURGE_QUARTER_MS - 1) {
            w.first_seq = MIN(w.first_seq, q->first_seq);
            w.loss_minor += q->loss_minor;
            w.largest_minor = MAX(w.largest_minor, q->largest_minor[0]);
            w.has_holds |= q->has_holds;
        }
    }
    return w;
}

/* ---- Counting ---- */

static void raise_peak(struct surge *s, uint64_t seq, int64_t at_ms)
{
    const struct window w = window_at(s, at_ms);
    const wide_sum surge_minor = w.loss_minor - w.largest_minor;
    const int64_t day = at_ms / DAY_MS;
    struct surge_peak *peak = &s->peaks[day % SURGE_DAYS];

    if (surge_minor > (peak->day == day ? peak->surge_minor : 0)) {
        *peak = (struct surge_peak){day, w.first_seq, seq, surge_minor, .is_changed = true};
    }
}

void surge_add(struct surge *s, uint64_t seq, int64_t at_ms, int64_t loss_minor)
{
    assert(seq > 0 && at_ms >= 0);
    const int64_t number = at_ms / SURGE_QUARTER_MS;
    struct surge_quarter *q = &s->quarters[number % 2];

    if (q->first_seq == 0 || q->number != number) {
        *q = (struct surge_quarter){number, .first_seq = seq};
    }
    q->loss_minor += loss_minor;
    q->largest_minor[1] = MAX(q->largest_minor[1], MIN(q->largest_minor[0], loss_minor));
    q->largest_minor[0] = MAX(q->largest_minor[0], loss_minor);
    raise_peak(s, seq, at_ms);
}

void surge_add_hold(struct surge *s, int64_t at_ms)
{
    struct surge_quarter *q = &s->quarters[at_ms / SURGE_QUARTER_MS % 2];

    assert(q->number == at_ms / SURGE_QUARTER_MS);
    memmove(s->holds_ms, s->holds_ms + 1, sizeof s->holds_ms - sizeof *s->holds_ms);
    s->holds_ms[SURGE_HOLDS - 1] = at_ms;
    q->has_holds |= s->holds_ms[0] != 0 && at_ms - s->holds_ms[0] <= HOLDS_WITHIN_MS;
}

/* The quarter that has the entry, or NULL if the entry is older than both. */
static struct surge_quarter *quarter_of(struct surge *s, uint64_t seq)
{
    struct surge_quarter *found = NULL;

    for (struct surge_quarter *q = s->quarters; q < s->quarters + 2; q++) {
        if (q->first_seq <= seq && q->first_seq > (found != NULL ? found->first_seq : 0)) {
            found = q;
        }
    }
    return found;
}

void surge_reverse(struct surge *s, uint64_t seq, int64_t credit_minor)
{
    struct surge_quarter *q = quarter_of(s, seq);

    if (q != NULL) {
        q->loss_minor -= credit_minor;
        /* Otherwise a huge win and its rollback would hide that much of the other wins. */
        if (credit_minor == q->largest_minor[0]) {
            q->largest_minor[0] = q->largest_minor[1];
            q->largest_minor[1] = 0;
        } else if (credit_minor == q->largest_minor[1]) {
            q->largest_minor[1] = 0;
        }
    }
    for (struct surge_peak *peak = s->peaks; peak < s->peaks + SURGE_DAYS; peak++) {
        if (peak->first_seq <= seq && seq <= peak->last_seq) {
            peak->surge_minor = MAX(peak->surge_minor - credit_minor, 0);
            peak->is_changed = true;
        }
    }
}

/* ---- Judging ---- */

static wide_sum record_minor(const struct surge *s, int64_t now_ms)
{
    const int64_t end_day = (now_ms - HISTORY_DELAY_MS) / DAY_MS;
    wide_sum highest_minor = 0;

    for (const struct surge_peak *peak = s->peaks; peak < s->peaks + SURGE_DAYS; peak++) {
        if (peak->day >= end_day - SURGE_HISTORY_DAYS && peak->day < end_day) {
            highest_minor = MAX(highest_minor, peak->surge_minor);
        }
    }
    return highest_minor;
}

wide_sum surge_loss_minor(const struct surge *s, int64_t now_ms)
{
    return window_at(s, now_ms).loss_minor;
}

bool surge_is_losing(const struct surge *s, int64_t now_ms, struct surge_stakes stakes)
{
    const struct window w = window_at(s, now_ms);
    const wide_sum surge_minor = w.loss_minor - (stakes.is_foreign ? 0 : w.largest_minor);

    return w.has_holds || (stakes.is_known && surge_minor > stakes.daily_minor / STAKES_DIVISOR &&
                           surge_minor > RECORD_FACTOR * record_minor(s, now_ms));
}

/* ---- Stored forms ---- */

static void append_wide(struct bytes *out, wide_sum sum)
{
    uint8_t stored[sizeof sum];

    store_wide(stored, sum);
    bytes_append(out, stored, sizeof stored);
}

void surge_append_recent(struct bytes *out, const struct surge *s)
{
    for (const struct surge_quarter *q = s->quarters; q < s->quarters + 2; q++) {
        bytes_append_u64(out, (uint64_t)q->number);
        bytes_append_u64(out, q->first_seq);
        append_wide(out, q->loss_minor);
        bytes_append_u64(out, (uint64_t)q->largest_minor[0]);
        bytes_append_u64(out, (uint64_t)q->largest_minor[1]);
        bytes_append_u8(out, q->has_holds);
    }
    for (size_t i = 0; i < SURGE_HOLDS; i++) {
        bytes_append_u64(out, (uint64_t)s->holds_ms[i]);
    }
}

void surge_take_recent(struct cursor *in, struct surge *s)
{
    for (struct surge_quarter *q = s->quarters; q < s->quarters + 2; q++) {
        q->number = (int64_t)cursor_u64(in);
        q->first_seq = cursor_u64(in);
        q->loss_minor = cursor_wide(in);
        q->largest_minor[0] = (int64_t)cursor_u64(in);
        q->largest_minor[1] = (int64_t)cursor_u64(in);
        q->has_holds = cursor_u8(in) != 0;
    }
    for (size_t i = 0; i < SURGE_HOLDS; i++) {
        s->holds_ms[i] = (int64_t)cursor_u64(in);
    }
}

void surge_append_peak(struct bytes *out, const struct surge_peak *peak)
{
    bytes_append_u32(out, (uint32_t)peak->day);
    bytes_append_u64(out, peak->first_seq);
    bytes_append_u64(out, peak->last_seq);
    append_wide(out, peak->surge_minor);
}

void surge_take_peak(struct cursor *in, struct surge *s)
{
    struct surge_peak peak = {.day = cursor_u32(in)};

    peak.first_seq = cursor_u64(in);
    peak.last_seq = cursor_u64(in);
    peak.surge_minor = cursor_wide(in);
    s->peaks[peak.day % SURGE_DAYS] = peak;
}
