/* Adds up what a provider has paid for the round of a settle; total.h has the contract.
 *
 * These count, held or not, unless they have been reversed:
 *   a win in the round
 *   an adjustment in the round that credits the player; a fee takes nothing off
 *   a win under another round, or under none, that names a bet of the round
 *
 * If the settle names a bet, the wins that name the round's other bets are left out. For example,
 * with 15 paid a settle of 15 is rejected, and one of 5 with a total_win of 20 is paid.
 *
 * The search ends after 1,000 records, so that a long round does not stall apply. A stated total is
 * then believed, and a settle without one is rejected. */
#include "statemachine/features/settle/total.h"

#include "statemachine/rules/related.h"
#include "statemachine/state/settlement.h"

constexpr int SEARCHED_MAX = 1000;

struct sum {
    const struct money *settle;
    wide_sum paid_minor;
    unsigned n_searched;
};

static bool names_other_bet(const struct money *m, const struct record *win)
{
    return m->record.bet.len > 0 && win->bet.len > 0 && !slice_equal(win->bet, m->record.bet) &&
           TRY(settlement_find_bet, m->state, m->ids, win, &(struct entry_ref){0});
}

static void add_wins_elsewhere(struct sum *sum, struct related *naming, struct slice bet)
{
    const struct record *settle = &sum->settle->record;
    struct record win;

    related_seek(naming, INDEX_REFERENCE, bet);
    while (sum->n_searched <= SEARCHED_MAX && related_next(naming, &win)) {
        if (slice_equal(win.round, settle->round)) {
            continue;
        }
        sum->n_searched++;
        if (win.type == COMMAND_WIN && naming->rolled_by == 0 &&
            slice_equal(win.currency, settle->currency)) {
            sum->paid_minor += win.requested_minor;
        }
    }
}

static void add_round(struct sum *sum)
{
    const struct money *m = sum->settle;
    const struct record *settle = &m->record;
    struct related round, naming;
    struct record r;

    related_open(&round, m->state, settle->principal, settle->player);
    related_open(&naming, m->state, settle->principal, settle->player);
    related_seek(&round, INDEX_ROUND, settle->round);
    while (related_next(&round, &r) && ++sum->n_searched <= SEARCHED_MAX) {
        const bool pays = (r.type == COMMAND_WIN || r.type == COMMAND_ADJUST) &&
                          r.debit.kind != ACCOUNT_PLAYER && round.rolled_by == 0 &&
                          slice_equal(r.currency, settle->currency);

        if (pays && !names_other_bet(m, &r)) {
            sum->paid_minor += r.requested_minor;
        } else if (r.type == COMMAND_BET &&
                   (settle->bet.len == 0 || slice_equal(r.id, settle->bet))) {
            add_wins_elsewhere(sum, &naming, exit_copy(m->state, r.id));
        }
    }
    related_close(&naming);
    related_close(&round);
}

enum verdict settle_check_total(const struct money *m)
{
    const struct decimal total = m->command->total_win;
    int64_t total_minor = m->record.requested_minor;
    struct sum sum = {m, .paid_minor = 0};

    if (decimal_is_given(total) && decimal_to_minor(total, m->currency->scale, &total_minor) != 0) {
        return VERDICT_BAD_AMOUNT;
    }
    add_round(&sum);
    const bool adds_up = sum.n_searched <= SEARCHED_MAX
                             ? sum.paid_minor + m->record.requested_minor == total_minor
                             : decimal_is_given(total) && total_minor >= m->record.requested_minor;

    return adds_up ? VERDICT_APPLIED : VERDICT_TOTAL_DIFFERS;
}
