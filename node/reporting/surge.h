/* Decides whether a provider is *losing* in one currency: whether it pays far more than it ever
 * has.
 *
 * The *window* is this quarter of an hour and the one before. The provider's *loss* is what it has
 * credited in the window, less what it has debited. Its *surge* is that loss without its largest
 * credit, so a lone jackpot counts for nothing. The provider is losing while its surge is above
 * both of these:
 * - twice its highest surge of the last 365 days;
 * - 1% of the casino's stakes on an average day.
 * With a highest surge of 9,000 and daily stakes of 500,000, wins of 30,000 and 20,000 against
 * stakes of 1,000 are a surge of 19,000, which is above 18,000 and 5,000.
 *
 * A provider is also losing while the window has the last of five holds for max_loss that came
 * within five minutes.
 *
 * A day joins the history six hours after its end. Otherwise a bug that began at 23:50 would be the
 * provider's own record from midnight on. A reversed credit is taken off the window and the
 * history, so a night that staff have cleaned up does not hide the next one.
 *
 * Amounts are minor units, and times are ledger time in Unix ms. All functions are pure. */
#ifndef FLORIN_REPORTING_SURGE_H
#define FLORIN_REPORTING_SURGE_H

#include "statemachine/base/bytes.h"
#include "statemachine/types/money.h"

enum {
    SURGE_QUARTER_MS = 15 * 60 * 1000,
    SURGE_HISTORY_DAYS = 365,
    SURGE_DAYS = SURGE_HISTORY_DAYS + 2, /* today and yesterday may not be history yet */
    SURGE_HOLDS = 5,
};

struct surge_quarter {
    int64_t number;     /* since 1970 */
    uint64_t first_seq; /* 0: the quarter has no entry */
    wide_sum loss_minor;
    int64_t largest_minor[2]; /* of its credits; the second stands in if the first is reversed */
    bool has_holds;           /* the last of five holds came in it */
};

/* A day's highest surge, and the entries of the window that had it. */
struct surge_peak {
    int64_t day; /* since 1970 */
    uint64_t first_seq, last_seq;
    wide_sum surge_minor;
    bool is_changed; /* set here, and cleared by whoever stores the peak */
};

/* Plain data. All zeros is a provider without a history. */
struct surge {
    struct surge_quarter quarters[2];    /* by number % 2 */
    int64_t holds_ms[SURGE_HOLDS];       /* the latest holds for max_loss, oldest first */
    struct surge_peak peaks[SURGE_DAYS]; /* by day % SURGE_DAYS */
};

/* Counts a credit to a player, or a debit if `loss_minor` is negative. Neither `seq` nor `at_ms`
 * may fall from one call to the next. */
void surge_add(struct surge *s, uint64_t seq, int64_t at_ms, int64_t loss_minor);
/* Notes that the credit which was last added is held for max_loss. */
void surge_add_hold(struct surge *s, int64_t at_ms);
/* Takes off the credit that was added under `seq`. */
void surge_reverse(struct surge *s, uint64_t seq, int64_t credit_minor);

/* What the casino's stakes say about the provider and the currency. */
struct surge_stakes {
    bool is_known; /* false: the currency has had too little play for a surge to be judged */
    /* The provider takes stakes, but never has in this currency. It then has no jackpot there, so
     * its largest credit counts too. */
    bool is_foreign;
    wide_sum daily_minor; /* with all providers */
};

wide_sum surge_loss_minor(const struct surge *s, int64_t now_ms);
bool surge_is_losing(const struct surge *s, int64_t now_ms, struct surge_stakes stakes);

/* The stored forms of the quarters with the holds, and of one peak. The take functions set
 * in->failed on bad input. */
void surge_append_recent(struct bytes *out, const struct surge *s);
void surge_take_recent(struct cursor *in, struct surge *s);
void surge_append_peak(struct bytes *out, const struct surge_peak *peak);
void surge_take_peak(struct cursor *in, struct surge *s);

#endif
