/* How the money rules behave for an adopted command (rules/mode.h), and those hooks of
 * legacy/hooks_merge.h that do not read a decision's own row. decided.c has the others. */
#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/state/hooks.h"
#include "statemachine/state/state_dialect.h"

/* Another shard has already accepted the command, so it is rejected here only if its round is
 * voided, or if the player has no room for another currency. */
enum verdict mode_check_exempt(const struct money *m)
{
    const struct adoption *adoption = mode_adoption(m->state);
    bool in_voided_round = m->has_round && m->round.voided;

    if (!player_holds(&m->player, m->record.currency) && m->player.n_held == BALANCES_MAX) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    if (adoption != NULL && adoption->old ? in_voided_round && m->command->round.len > 0
                                          : in_voided_round || m->bet_voided) {
        return VERDICT_ROUND_CLOSED;
    }
    return VERDICT_APPLIED;
}

void merge_add_outside(struct outside *sum, struct account account, wide_sum credit_minor)
{
    if (account.kind == ACCOUNT_PROVIDER || account.kind == ACCOUNT_GATEWAY) {
        sum->counterparty_minor += credit_minor;
    } else if (account.kind == ACCOUNT_HOUSE && slice_is(account.name, "shortfall")) {
        sum->shortfall_minor += credit_minor;
    }
}

static bool is_players(struct account a)
{
    return a.kind == ACCOUNT_PLAYER || a.kind == ACCOUNT_DEBT;
}

bool mode_redirect(struct money *m, struct account *debit, struct account *credit,
                   int64_t amount_minor)
{
    const struct account house = {ACCOUNT_HOUSE, slice_of("adjustment")};

    if (m->record.player.len == 0 || debit->kind == ACCOUNT_BONUS ||
        credit->kind == ACCOUNT_BONUS) {
        return true;
    }
    merge_add_outside(&m->outside, *debit, -amount_minor);
    merge_add_outside(&m->outside, *credit, amount_minor);
    if (!is_players(*debit)) {
        *debit = house;
    }
    if (!is_players(*credit)) {
        *credit = house;
    }
    return is_players(*debit) || is_players(*credit);
}

/* An adopted record counts in the periods in which its first shard booked it. */
uint8_t mode_past_periods(const struct money *m)
{
    const struct adoption *adoption = mode_adoption(m->state);
    uint8_t periods = 0;

    for (enum limit_period period = 0; adoption != NULL && period < LIMIT_PERIODS; period++) {
        if (period_of_day(period, player_day(&m->player, adoption->at_ms)) <
            period_of_day(period, player_day(&m->player, m->state->clock_ms))) {
            periods |= (uint8_t)(1U << period);
        }
    }
    return periods;
}

bool hook_is_distinct(const struct state *s)
{
    return mode_adoption(s) != NULL && mode_adoption(s)->is_distinct;
}

bool hook_was_merged(const struct state *s, struct slice player)
{
    return TRY(state_merge_status, s, player, &(struct merge_status){0});
}

/* An adopted rollback has no posting for what the house wrote off on its first shard. That part is
 * computed as what the player has neither paid nor been lent. */
bool hook_house_part(const struct record *r, int64_t *minor)
{
    *minor = 0;
    if (r->adopted && r->type == COMMAND_ROLLBACK) {
        *minor = r->requested_minor - r->amount_minor;
        for (const struct posting *p = r->postings; p < r->postings + r->n_postings; p++) {
            *minor -=
                p->debit.kind == ACCOUNT_DEBT && !posting_is_of_bonus(p) ? p->amount_minor : 0;
        }
    }
    return r->adopted;
}

/* After a merge has taken a duplicate back, the refunds of one payment may be spread over two
 * deposits. What is left of the payment is then unknown, so a refund must state its amount. */
bool hook_needs_amount(const struct money *m)
{
    const struct record *deposit = &m->original.record;
    char id[ID_MAX + 1];

    return !is_legacy(m->state, LEGACY_NO_MERGES) && hook_was_merged(m->state, deposit->player) &&
           TRY(state_outcome, m->state, deposit->gateway, merge_take_back_id(deposit->id, id));
}

bool hook_amend_deposit(const struct state *s, uint64_t seq, int64_t *more_minor)
{
    return TRY(state_refundable, s, seq, more_minor);
}

bool hook_reverse_nothing(struct money *m, struct decision *d)
{
    const struct record *original = &m->original.record;

    if ((original->type != COMMAND_REFUND && original->type != COMMAND_CHARGEBACK) ||
        !hook_is_amended(m->state, entry_name_of(original))) {
        return false;
    }
    m->record.requested_minor = 0;
    money_turn_around(m);
    money_book(m, VERDICT_TOMBSTONE, d);
    return true;
}
