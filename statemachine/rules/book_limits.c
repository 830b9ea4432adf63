/* What an applied command uses, or gives back, of the player's limits. */
#include "statemachine/rules/book.h"
#include "statemachine/rules/netting.h"
#include "statemachine/types/dialect/foreign_id.h"

/* Bonus funds are never a loss, nor is the converted cash that a win's reversal takes or lacks. */
static int64_t cash_lost(const struct money *m, enum command_type effect, int64_t spent_minor)
{
    int64_t minor;

    if (!money_add(spent_minor, m->bonus.loss_minor, &minor)) {
        return spent_minor < 0 ? INT64_MIN : INT64_MAX;
    }
    return m->reverses && effect == COMMAND_WIN && minor < 0 && !m->is_netted ? 0 : minor;
}

static void lose(struct money *m, enum command_type effect, unsigned periods, int64_t lost_minor)
{
    purse_use(&m->purse, LIMIT_LOSS, periods, lost_minor);
    if (m->options.netting != NULL && effect == COMMAND_WIN && periods == ALL_PERIODS) {
        m->options.netting->lost_minor += lost_minor;
    }
}

static void use(struct money *m, enum command_type effect, unsigned periods, int64_t spent_minor)
{
    if (effect == COMMAND_DEPOSIT) {
        purse_use(&m->purse, LIMIT_DEPOSIT, periods, -spent_minor);
    }
    if (effect == COMMAND_BET) {
        purse_use(&m->purse, LIMIT_STAKE, periods, spent_minor);
    }
    if (effect == COMMAND_BET || effect == COMMAND_WIN || m->options.is_fee) {
        lose(m, effect, periods,
             m->bonus.loss_minor == 0 ? spent_minor : cash_lost(m, effect, spent_minor));
    }
}

/* A held win is not yet won. */
static bool counts_on_release(const struct state *s, const struct record *win)
{
    return win->held && !was_legacy(s, win->seq, LEGACY_COUNTS_HELD_WINS) &&
           !MUTANT(s, MUTANT_COUNT_HELD);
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
                      : !was_legacy(m->state, seq, LEGACY_PERIODS_BY_DATE) ||
                            legacy_counted_by_date(m, period)) {
            periods |= 1U << period;
        }
    }
    return periods & ~(unsigned)m->original.transaction.past_periods;
}

/* The periods in which the record counts. Its row keeps the others. */
static unsigned periods_of_record(const struct money *m, struct transaction *row)
{
    if (mode_is_exempt(m->state)) {
        row->past_periods |= mode_past_periods(m);
    }
    return ALL_PERIODS & ~(unsigned)row->past_periods;
}

/* The refund by which a gateway's event takes back a wrong deposit by staff (dialect/replace.c). */
static bool undoes_deposit(const struct money *m)
{
    const struct record *r = &m->record;
    char id[ID_MAX + 1];

    return r->type == COMMAND_REFUND && m->options.of_dialect &&
           slice_equal(r->id, foreign_id_derive(r->original, slice_of("replaced"), id));
}

/* Net deposits fall once money has left for the player. A hold can still be cancelled, and a
 * chargeback must not make room for another deposit, so neither counts. */
static void count_payment(struct money *m, int64_t spent_minor)
{
    const struct record *r = &m->record, *original = &m->original.record;
    unsigned periods = periods_of_record(m, &m->transaction);
    bool pays_out = r->type == COMMAND_WITHDRAW_CONFIRM || r->type == COMMAND_REFUND;
    bool comes_back = r->type == COMMAND_WITHDRAW_RETURN ||
                      (r->type == COMMAND_REVERSAL && original->type == COMMAND_REFUND);

    use(m, m->effect, periods, spent_minor);
    if (pays_out && !mode_counts_payout(m->state)) {
        m->transaction.past_periods = ALL_PERIODS; /* it did not count, so its reversal must not */
    } else if (pays_out && !is_legacy(m->state, LEGACY_NO_NET_DEPOSITS)) {
        purse_pay_out(&m->purse, undoes_deposit(m) ? periods_of_original(m) : periods,
                      r->requested_minor);
    } else if (comes_back && !was_legacy(m->state, original->seq, LEGACY_NO_NET_DEPOSITS)) {
        purse_pay_out(&m->purse, periods_of_original(m), -r->requested_minor);
    }
}

/* The reversal of a win that was available is a loss of today, because a win that replaces it is a
 * gain of today. */
static unsigned periods_of_reversal(struct money *m)
{
    const bool is_loss = m->original.record.type == COMMAND_WIN && !entry_is_held(&m->original) &&
                         !is_legacy(m->state, LEGACY_FORGETS_PAST_WINS) &&
                         !MUTANT(m->state, MUTANT_PAST_WIN);

    return is_loss ? periods_of_record(m, &m->transaction) : periods_of_original(m);
}

/* The periods that had begun when a reinstated stake was refunded. Below level 3 that is unknown.
 */
static unsigned periods_of_refund(const struct money *m)
{
    struct transaction row = {0};
    struct record refund;
    unsigned periods = 0;

    TRY(state_record, m->state, m->refund_seq, &refund);
    if (was_legacy(m->state, refund.seq, LEGACY_PERIODS_BY_DATE)) {
        return 0;
    }
    TRY(state_transaction_of, m->state, &refund, &row);
    for (enum limit_period period = 0; period < LIMIT_PERIODS; period++) {
        periods |= (unsigned)(refund.seq >= m->purse.counted_from[period]) << period;
    }
    return periods & ~(unsigned)row.past_periods;
}

/* A stake that is taken again is also a loss in the periods that began after its refund. In a
 * period that began between the bet and the refund, neither the refund nor this counts. */
static void count_retaken(struct money *m, int64_t spent_minor)
{
    assert(m->original.record.type == COMMAND_BET && m->refund_seq != 0);
    if (is_legacy(m->state, LEGACY_FREE_RETAKES) || MUTANT(m->state, MUTANT_FREE_RETAKE)) {
        return;
    }
    const int64_t lost_minor = cash_lost(m, COMMAND_BET, spent_minor);

    if (lost_minor > 0) {
        lose(m, COMMAND_BET, ALL_PERIODS & ~periods_of_original(m) & ~periods_of_refund(m),
             lost_minor);
    }
}

/* The end of a hold takes back what its credit has offset. A release then counts the whole credit.
 */
static void end_offset(struct money *m)
{
    if (m->record.type == COMMAND_WIN_RELEASE || (m->reverses && entry_is_held(&m->original))) {
        lose(m, COMMAND_WIN, ALL_PERIODS, m->original.transaction.offset_minor);
    }
}

void money_count_use(struct money *m)
{
    const struct record *r = &m->record;
    int64_t spent_minor = r->debit.kind == ACCOUNT_PLAYER ? r->amount_minor : -r->amount_minor;

    end_offset(m);
    if (m->is_netted) {
        /* A reversal counts now, because the release that pays the same money again will. */
        use(m, COMMAND_WIN, periods_of_record(m, &m->transaction), m->lost_minor);
    } else if (m->reverses) {
        use(m, m->original.record.type, periods_of_reversal(m), spent_minor + m->borrowed_minor);
        if (r->reinstates) {
            count_retaken(m, spent_minor + m->borrowed_minor);
        }
    } else if (r->type == COMMAND_WIN_RELEASE && counts_on_release(m->state, &m->original.record)) {
        use(m, COMMAND_WIN, periods_of_record(m, &m->original.transaction), -r->requested_minor);
        money_put_original(m);
    } else if (m->spec->counterparty == ACCOUNT_GATEWAY) {
        count_payment(m, spent_minor);
    } else if (!counts_on_release(m->state, r)) {
        use(m, m->effect, periods_of_record(m, &m->transaction), spent_minor);
    }
}
