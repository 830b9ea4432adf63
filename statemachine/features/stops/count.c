/* Counts what a record adds to its provider's loss, and bounds what rollbacks may add.
 *
 * The loss is what the provider has made available to this shard's players since midnight UTC, less
 * what it has taken from them. Whatever it sends, the players gain no more than its loss:
 * - A paid win counts in full, even if it repays debt from before its request.
 * - A reversal or a fee counts only the money that moves. A rollback that takes 100 and leaves a
 *   debt of 900 makes room for 100.
 * - A held win never counts, not even when staff release or void it. Neither does its fee. The
 *   fee's return or void counts only what it pays beyond what the fee has taken that day.
 *
 * ceilings.c holds a win that would take the loss above max_loss. A returned stake cannot be held,
 * and without a bound of its own it would undo the ceiling: bet 100, win 100, roll the bet back,
 * and repeat. So the requests with a rollback may add one more max_loss a day above the ceiling. */
#include <sys/param.h>

#include "statemachine/features/stops/private.h"
#include "statemachine/rules/fees/request.h"
#include "statemachine/rules/netting.h"
#include "statemachine/types/staff/effects.h"

/* ---- The bound on rollbacks ---- */

/* How much of a change of the loss lies above the ceiling. */
static wide_sum change_above(int64_t ceiling_minor, wide_sum before_minor, wide_sum after_minor)
{
    return MAX(after_minor, ceiling_minor) - MAX(before_minor, ceiling_minor);
}

static bool exceeds_bound(int64_t ceiling_minor, struct loss_row row, wide_sum above_minor)
{
    return above_minor > 0 && row.excess_minor + above_minor > ceiling_minor;
}

static void add_excess(struct loss_row *row, wide_sum above_minor)
{
    row->excess_minor = MAX(row->excess_minor + above_minor, 0);
}

static bool is_by_staff(const struct money *m)
{
    return m->record.actor.len > 0 || m->state->actor.len > 0;
}

/* The ceiling that bounds the record, if it is a provider's own rollback. */
static int64_t rollback_ceiling_minor(const struct money *m)
{
    return m->record.type == COMMAND_ROLLBACK && !is_by_staff(m) && !m->options.is_import &&
                   !mode_is_exempt(m->state)
               ? ceilings_of(&m->principal.policy, m->currency).max_loss_minor
               : CEILING_NONE;
}

/* A resent refund may have passed before the restore, so it is booked and listed. */
enum verdict loss_check_refund(struct money *m)
{
    const struct record *bet = &m->original.record;
    const bool is_resent = state_is_reopening(m->state);
    const int64_t ceiling_minor = rollback_ceiling_minor(m);

    if (bet->type != COMMAND_BET || ceiling_minor == CEILING_NONE ||
        (m->options.netting != NULL && !is_resent)) {
        return VERDICT_APPLIED;
    }
    const wide_sum loss_minor = loss_today(m->state, bet->principal, bet->currency);

    if (!exceeds_bound(ceiling_minor, loss_row_get(m->state, bet->principal, bet->currency),
                       change_above(ceiling_minor, loss_minor, loss_minor + bet->amount_minor))) {
        return VERDICT_APPLIED;
    }
    if (!is_resent) {
        return VERDICT_MAX_LOSS_REACHED;
    }
    m->waived = VERDICT_MAX_LOSS_REACHED;
    return VERDICT_APPLIED;
}

/* ---- Requests of several steps ---- */

static bool is_counted(const struct state *s)
{
    return !is_legacy(s, LEGACY_NO_STOPS) && !mode_is_exempt(s);
}

void loss_expect_rollback(struct netting *netting, struct state *s, struct slice provider,
                          struct slice currency)
{
    struct currency *found;
    struct principal p;

    if (netting == NULL || !is_counted(s) || !TRY(state_currency, s, currency, &found) ||
        !TRY(state_principal, s, provider, &p)) {
        return;
    }
    const int64_t ceiling_minor = ceilings_of(&p.policy, found).max_loss_minor;

    if (ceiling_minor != CEILING_NONE) {
        netting->loss.ceiling_minor = ceiling_minor;
        netting->loss.before_minor = loss_today(s, provider, currency);
    }
}

/* What a request adds only at its end. Until then, nobody knows whether it holds a credit. */
static wide_sum left_to_count(const struct request_loss *request, bool has_held)
{
    return (has_held ? 0 : request->fees_minor) + MAX(request->returned_minor, 0);
}

bool loss_end_request(const struct netting *netting, struct state *s, struct slice provider,
                      struct slice currency)
{
    if (netting == NULL || !is_counted(s)) {
        return true;
    }
    const struct request_loss *request = &netting->loss;
    const wide_sum left_minor = left_to_count(request, netting->has_held);
    const wide_sum above_minor = request->ceiling_minor == 0
                                     ? 0
                                     : change_above(request->ceiling_minor, request->before_minor,
                                                    loss_today(s, provider, currency) + left_minor);

    if (left_minor == 0 && above_minor == 0) {
        return true;
    }
    struct loss_row row = loss_row_get(s, provider, currency);

    if (exceeds_bound(request->ceiling_minor, row, above_minor) && !state_is_reopening(s)) {
        return false;
    }
    row.base_minor += left_minor;
    add_excess(&row, above_minor);
    loss_row_put(s, provider, currency, row);
    return true;
}

bool loss_is_returned_fee(const struct money *m)
{
    return m->record.type == COMMAND_ADJUST && m->options.netting != NULL &&
           m->record.amount_minor <= m->options.netting->loss.returnable_minor;
}

/* ---- Records ---- */

/* The release that its own bet brings an early win is the only one without a person. */
static bool was_released_by_bet(const struct state *s, const struct transaction *win)
{
    struct record release;

    if (win->released_by == 0 || win->hold_cause != HOLD_CAUSE_BET_UNKNOWN) {
        return false;
    }
    TRY(state_record, s, win->released_by, &release);
    return release.actor.len == 0;
}

/* Whether the record reverses, or books again, something that has never counted. */
static bool undoes_hold(const struct money *m)
{
    const struct record *original = &m->original.record;
    struct request_entries request;

    if (!m->reverses) {
        return false;
    }
    if (original->type != COMMAND_ADJUST || original->debit.kind != ACCOUNT_PLAYER) {
        return original->held && !was_released_by_bet(m->state, &m->original.transaction);
    }
    request_read(m->state, &m->original, &request);
    return request.has_held;
}

/* What staff's void of a held win's fee counts. If the fee became debt, a refund may have repaid
 * that debt without counting. */
static wide_sum count_voided_fee(const struct money *m, wide_sum moved_minor)
{
    const struct record *fee = &m->original.record;

    if (fee->type != COMMAND_ADJUST || fee->debit.kind != ACCOUNT_PLAYER) {
        return 0;
    }
    const bool is_of_today = fee->at_ms / MS_PER_DAY == m->state->clock_ms / MS_PER_DAY;

    return MAX(moved_minor + (is_of_today ? record_credit_to_player(fee) : 0), 0);
}

/* The debt from before the request that the request's credits have repaid. A withdrawn win of 600
 * that is corrected to 590 makes a debt and repays most of it, which is none of that. */
static wide_sum old_debt_repaid(const struct request_loss *request)
{
    return MIN(request->repaid_minor, MAX(-request->debt_minor, 0));
}

/* What the record counts at once, apart from repaid debt. `paid_minor` has left the provider's
 * account. */
static wide_sum count_step(const struct money *m, wide_sum paid_minor, struct request_loss *request)
{
    const struct record *r = &m->record;
    const int64_t held_minor = m->purse.review_minor - m->review_minor;
    const int64_t repaid_minor = m->purse.debt_minor - r->debt_minor;
    const wide_sum moved_minor = record_credit_to_player(r) - held_minor;

    request->debt_minor -= repaid_minor;
    if (r->type == COMMAND_WIN_RELEASE && is_by_staff(m)) {
        return 0;
    }
    if (undoes_hold(m)) {
        if (is_by_staff(m)) {
            return count_voided_fee(m, moved_minor);
        }
        request->returned_minor += moved_minor;
        return 0;
    }
    if (r->type == COMMAND_ROLLBACK) {
        return moved_minor;
    }
    if (r->type == COMMAND_ADJUST && r->debit.kind == ACCOUNT_PLAYER) {
        request->fees_minor += moved_minor;
        return 0;
    }
    if (!r->held && loss_is_returned_fee(m)) {
        request->returnable_minor -= r->amount_minor;
        request->returned_minor += moved_minor;
        return 0;
    }
    const wide_sum credit_minor = r->type == COMMAND_ADJUST ? r->amount_minor : paid_minor;

    /* A win that replaces a larger missing win takes money back, and only that money counts. */
    request->repaid_minor += MAX(repaid_minor, 0);
    return MAX(credit_minor - held_minor - repaid_minor, moved_minor);
}

static bool concerns_provider(const struct record *r)
{
    return r->type == COMMAND_WIN || r->type == COMMAND_ROLLBACK || r->type == COMMAND_ADJUST ||
           r->type == COMMAND_WIN_RELEASE || r->type == COMMAND_SETTLE;
}

void loss_count(const struct money *m)
{
    const struct record *r = &m->record;

    if (!concerns_provider(r) || !is_counted(m->state)) {
        return;
    }
    const bool is_alone = m->options.netting == NULL;
    struct request_loss own = {0}, *request = is_alone ? &own : &m->options.netting->loss;
    const struct slice provider = provider_of(r);
    const wide_sum paid_minor = -record_credit_to(r, ACCOUNT_PROVIDER, NULL);
    const int64_t ceiling_minor = is_alone ? rollback_ceiling_minor(m) : CEILING_NONE;
    wide_sum counted_minor = -old_debt_repaid(request), above_minor = 0;

    counted_minor += count_step(m, paid_minor, request);
    counted_minor += old_debt_repaid(request) + left_to_count(&own, false);
    if (ceiling_minor != CEILING_NONE) {
        const wide_sum before_minor = loss_today(m->state, provider, r->currency);

        above_minor = change_above(ceiling_minor, before_minor, before_minor + counted_minor);
    }
    if (counted_minor != paid_minor || above_minor != 0) {
        struct loss_row row = loss_row_get(m->state, provider, r->currency);

        row.base_minor += counted_minor - paid_minor;
        add_excess(&row, above_minor);
        loss_row_put(m->state, provider, r->currency, row);
    }
}
