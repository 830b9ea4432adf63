/* What an applied command uses, or gives back, of the player's limits. */
#include "statemachine/rules/book.h"
#include "statemachine/types/dialect/foreign_id.h"

enum { ALL_PERIODS = (1 << LIMIT_PERIODS) - 1 };

/* Bonus funds are never a loss, nor is the converted cash that a win's reversal takes or lacks. */
static int64_t cash_lost(const struct money *m, enum command_type effect, int64_t spent_minor)
{
    int64_t minor;

    if (!money_add(spent_minor, m->bonus.loss_minor, &minor)) {
        return spent_minor < 0 ? INT64_MIN : INT64_MAX;
    }
    return m->reverses && effect == COMMAND_WIN && minor < 0 && m->transaction.settle_seq == 0
               ? 0
               : minor;
}

static void use(struct money *m, enum command_type effect, unsigned periods, int64_t spent_minor)
{
    if (effect == COMMAND_DEPOSIT) {
        purse_use(&m->purse, LIMIT_DEPOSIT, periods, -spent_minor);
    }
    if (effect == COMMAND_BET) {
        purse_use(&m->purse, LIMIT_STAKE, periods, spent_minor);
    }
    if (effect == COMMAND_BET || effect == COMMAND_WIN ||
        (m->command->is_fee && m->state->level >= FEATURE_LEVEL_3)) {
        purse_use(&m->purse, LIMIT_LOSS, periods,
                  m->bonus.loss_minor == 0 ? spent_minor : cash_lost(m, effect, spent_minor));
    }
}

/* A held win is not yet won. Below level 3 it counted when it was paid. */
static bool counts_on_release(const struct state *s, const struct record *win)
{
    return win->held && state_is_level_3(s, win->seq) && !MUTANT(s, MUTANT_COUNT_HELD);
}

/* For an original from below level 3. After a move west, the purse's date is ahead of the player's,
 * which those levels overlook. */
static bool counted_by_date(const struct money *m, enum limit_period period)
{
    uint32_t then = period_of_day(period, player_day(&m->player, m->original.record.at_ms));

    return then == period_of_day(period, m->purse.day) ||
           (m->state->level >= FEATURE_LEVEL_3 &&
            then == period_of_day(period, player_day(&m->player, m->state->clock_ms)));
}

/* The periods whose usage still includes the original. Dates cannot tell: usage carries over when
 * the time zone changes or the clock is reset. */
static unsigned periods_of_original(const struct money *m)
{
    const struct record *original = &m->original.record;
    uint64_t seq =
        counts_on_release(m->state, original) ? m->original.transaction.released_by : original->seq;
    unsigned periods = 0;

    for (enum limit_period period = 0; seq != 0 && period < LIMIT_PERIODS; period++) {
        uint64_t from = m->purse.counted_from[period];

        if (from != 0 ? seq >= from
                      : state_is_level_3(m->state, seq) || counted_by_date(m, period)) {
            periods |= 1U << period;
        }
    }
    return periods & ~(unsigned)m->original.transaction.past_periods;
}

/* An adopted record counts in the periods in which its first shard booked it. */
static unsigned periods_of_record(const struct money *m, struct transaction *row)
{
    const struct adoption *adoption = m->state->adoption;

    for (enum limit_period period = 0; adoption != NULL && period < LIMIT_PERIODS; period++) {
        if (period_of_day(period, player_day(&m->player, adoption->at_ms)) <
            period_of_day(period, player_day(&m->player, m->state->clock_ms))) {
            row->past_periods |= (uint8_t)(1U << period);
        }
    }
    return ALL_PERIODS & ~(unsigned)row->past_periods;
}

/* The refund by which a gateway's event takes back a wrong deposit by staff (dialect/replace.c). */
static bool undoes_deposit(const struct money *m)
{
    const struct record *r = &m->record;
    char id[ID_MAX + 1];

    return r->type == COMMAND_REFUND && m->command->of_dialect &&
           slice_equal(r->id, foreign_id_derive(r->original, slice_of("replaced"), id));
}

/* Net deposits fall once money has left for the player. A hold can still be cancelled, and a
 * chargeback must not make room for another deposit, so neither counts. */
static void count_payment(struct money *m, int64_t spent_minor)
{
    const struct record *r = &m->record, *original = &m->original.record;
    unsigned periods = periods_of_record(m, &m->transaction);
    bool pays_out = r->type == COMMAND_WITHDRAW_CONFIRM || r->type == COMMAND_REFUND;

    use(m, m->effect, periods, spent_minor);
    if (pays_out && m->state->adoption != NULL && m->state->adoption->old) {
        m->transaction.past_periods = ALL_PERIODS; /* it did not count, so its reversal must not */
    } else if (pays_out && m->state->level >= FEATURE_LEVEL_3) {
        purse_pay_out(&m->purse, undoes_deposit(m) ? periods_of_original(m) : periods,
                      r->requested_minor);
    } else if (r->type == COMMAND_REVERSAL && original->type == COMMAND_REFUND &&
               state_is_level_3(m->state, original->seq)) {
        purse_pay_out(&m->purse, periods_of_original(m), -r->requested_minor);
    }
}

void money_count_use(struct money *m)
{
    const struct record *r = &m->record;
    int64_t spent_minor = r->debit.kind == ACCOUNT_PLAYER ? r->amount_minor : -r->amount_minor;

    if (m->transaction.settle_seq != 0) {
        /* A reversal counts now, because the release that pays the same money again will. */
        use(m, COMMAND_WIN, periods_of_record(m, &m->transaction), m->lost_minor);
    } else if (m->reverses) {
        use(m, m->original.record.type, periods_of_original(m), spent_minor + m->borrowed_minor);
    } else if (r->type == COMMAND_WIN_RELEASE && counts_on_release(m->state, &m->original.record)) {
        use(m, COMMAND_WIN, periods_of_record(m, &m->original.transaction), -r->requested_minor);
        money_put_original(m);
    } else if (m->spec->counterparty == ACCOUNT_GATEWAY) {
        count_payment(m, spent_minor);
    } else if (!counts_on_release(m->state, r)) {
        use(m, m->effect, periods_of_record(m, &m->transaction), spent_minor);
    }
}
