/* Plans postings on copies of the balances. Nothing is written until money_book, so a rule can drop
 * its plan when a later check fails. */
#include "statemachine/rules/book.h"

static struct planned *plan_account(struct money *m, struct account a)
{
    struct planned *p;

    for (p = m->planned; p < m->planned + m->n_planned; p++) {
        if (p->account.kind == a.kind && slice_equal(p->account.name, a.name)) {
            return p;
        }
    }
    assert(m->n_planned < PLANNED_MAX);
    m->n_planned++;
    p->account = a;
    if (a.kind == ACCOUNT_PLAYER) {
        p->before_minor = m->purse.balance_minor; /* no command names two players */
    } else {
        TRY(state_balance, m->state, a, m->record.currency, &p->before_minor);
    }
    p->after_minor = p->before_minor;
    return p;
}

/* Whether the planned balance can be stored. A player's balance and debt have 64 bits. Other
 * accounts have 128 bits from level 2. */
static bool fits(const struct money *m, const struct planned *p)
{
    if (p->account.kind == ACCOUNT_DEBT) {
        return wide_fits_64(-p->after_minor);
    }
    return wide_fits_64(p->after_minor) ||
           (p->account.kind != ACCOUNT_PLAYER && !is_legacy(m->state, LEGACY_NARROW_ACCOUNTS));
}

void money_plan(struct money *m, struct account debit, struct account credit, int64_t amount_minor,
                enum verdict *verdict)
{
    if (amount_minor == 0 || *verdict != VERDICT_APPLIED) {
        return;
    }
    if (mode_is_counted_elsewhere(m->state) && !mode_redirect(m, &debit, &credit, amount_minor)) {
        return;
    }
    struct planned *from = plan_account(m, debit);
    struct planned *to = plan_account(m, credit);

    from->after_minor -= amount_minor;
    to->after_minor += amount_minor;
    if (!fits(m, from) || !fits(m, to)) {
        *verdict = VERDICT_BALANCE_OVERFLOW;
        return;
    }
    m->record.postings[m->record.n_postings++] =
        (struct posting){debit, credit, amount_minor, from->after_minor, to->after_minor};
}

void money_overdraw(struct money *m, enum verdict *verdict)
{
    const struct record *r = &m->record;
    int64_t missing = r->requested_minor - m->bonus.covered_minor - purse_available(&m->purse);

    if (missing <= 0) {
        return;
    }
    m->borrowed_minor = missing;
    if (mode_lends(m->state)) {
        m->waived = VERDICT_INSUFFICIENT_FUNDS;
    }
    money_plan(m, (struct account){ACCOUNT_DEBT, r->player},
               (struct account){ACCOUNT_PLAYER, r->player}, missing, verdict);
}

static int64_t missing_cash(const struct money *m)
{
    int64_t available =
        MUTANT(m->state, MUTANT_SPEND_HELD) ? m->purse.balance_minor : purse_available(&m->purse);
    int64_t cash = m->record.requested_minor - m->bonus.covered_minor;

    return m->record.debit.kind == ACCOUNT_PLAYER && available < cash ? cash - available : 0;
}

/* The credit that covers a fee may have repaid a debt, have gone to a bonus, or come later in its
 * request. The fee's rejection would stop that credit too. */
static bool may_borrow(const struct money *m)
{
    return mode_lends(m->state) || m->options.may_overdraw ||
           (m->options.is_fee && !is_legacy(m->state, LEGACY_LARGE_WINS_COVER_NO_FEE));
}

void money_transfer(struct money *m, enum shortfall shortfall, enum verdict *verdict)
{
    struct record *r = &m->record;
    struct account cover = {ACCOUNT_HOUSE, slice_of("shortfall")};
    int64_t missing = missing_cash(m);

    if (missing > 0 && shortfall == SHORTFALL_REJECT && may_borrow(m)) {
        missing = 0;
        money_overdraw(m, verdict);
    }
    r->amount_minor = r->requested_minor - (shortfall == SHORTFALL_REJECT ? 0 : missing);
    money_plan(m, r->debit, r->credit, r->amount_minor, verdict);
    if (missing == 0) {
        return;
    }
    if (shortfall == SHORTFALL_REJECT) {
        /* An overflow takes precedence, except in a rollback. */
        if (*verdict == VERDICT_APPLIED || r->type == COMMAND_ROLLBACK) {
            *verdict = VERDICT_INSUFFICIENT_FUNDS;
        }
        return;
    }
    if (shortfall == SHORTFALL_DEBT) {
        cover = (struct account){ACCOUNT_DEBT, r->player};
        m->borrowed_minor = missing;
    }
    money_plan(m, cover, r->credit, missing, verdict);
}

void money_turn_around(struct money *m)
{
    struct account debit = m->record.debit;

    m->record.debit = m->record.credit;
    m->record.credit = debit;
}
