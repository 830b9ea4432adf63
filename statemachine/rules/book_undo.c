/* Plans a reversal from what its original did, not from the original's amount (level 3). */
#include <sys/param.h>

#include "statemachine/rules/book.h"
#include "statemachine/rules/netting.h"

static struct account house(void)
{
    return (struct account){ACCOUNT_HOUSE, slice_of("shortfall")};
}

/* An adopted record has no posting for it. */
static int64_t forgiven_elsewhere(const struct record *r)
{
    int64_t minor = r->requested_minor - r->amount_minor;

    for (uint8_t i = 0; i < r->n_postings; i++) {
        const struct posting *p = &r->postings[i];

        minor -= p->debit.kind == ACCOUNT_DEBT && !posting_is_of_bonus(p) ? p->amount_minor : 0;
    }
    return r->type == COMMAND_ROLLBACK ? minor : 0;
}

int64_t money_house_part(const struct record *r)
{
    if (r->adopted) {
        return forgiven_elsewhere(r);
    }
    for (uint8_t i = 0; i < r->n_postings; i++) {
        const struct posting *p = &r->postings[i];

        if ((p->debit.kind == ACCOUNT_HOUSE || p->credit.kind == ACCOUNT_HOUSE) &&
            !posting_is_of_bonus(p)) {
            return p->amount_minor;
        }
    }
    return 0;
}

/* The part of `missing_minor` that the player may not owe under a policy other than `debt`. */
static int64_t uncovered_part(const struct money *m, int64_t missing_minor, int64_t repaid_minor)
{
    if (missing_minor == 0 || m->principal.policy.shortfall == SHORTFALL_DEBT) {
        return 0;
    }
    if (m->command->netting != NULL) {
        return netting_uncovered(m->command->netting, m->record.currency, missing_minor);
    }
    return MAX(missing_minor - repaid_minor, 0);
}

int64_t money_uncovered(struct money *m, int64_t missing_minor, int64_t repaid_minor,
                        enum verdict *verdict)
{
    if (m->state->has_waiver) {
        m->waived = missing_minor > 0 ? VERDICT_INSUFFICIENT_FUNDS : m->waived;
        return 0;
    }
    int64_t uncovered = uncovered_part(m, missing_minor, repaid_minor);

    /* The house writes nothing off while the player's money may still be on its way. */
    if (uncovered > 0 &&
        (m->principal.policy.shortfall == SHORTFALL_REJECT || state_is_reopening(m->state))) {
        *verdict = VERDICT_INSUFFICIENT_FUNDS;
    }
    return uncovered;
}

/* What the credit did not make available repaid debt. Its repayment posting can be larger: that
 * also takes the money of expired holds. */
int money_repaid(const struct state *s, const struct record *credit, int64_t paid_minor,
                 int64_t *repaid_minor, struct fault *fault)
{
    struct transaction row = {0};
    int rc = state_transaction_of(s, credit, &row, fault);

    if (!money_add(paid_minor, bonus_paid_to_player(credit), &paid_minor)) {
        paid_minor = INT64_MAX;
    }
    *repaid_minor = MUTANT(s, MUTANT_FORGIVE_DEBT)
                        ? 0
                        : MAX(paid_minor - (credit->balance_minor - row.unavailable_minor), 0);
    return rc < 0 ? -1 : 0;
}

int money_take_back(struct money *m, const struct claim_back *claim, enum verdict *verdict,
                    struct fault *fault)
{
    struct netting *netting = m->command->netting;
    struct record *r = &m->record;
    const struct adoption *adoption = m->state->adoption;
    /* What the house has forgiven on another shard stays forgiven. */
    int64_t forgiven = adoption == NULL ? 0
                                        : MAX(MIN(adoption->forgiven_minor - claim->house_minor,
                                                  claim->owed_minor + claim->held_minor),
                                              0);
    int64_t cash = MAX(MAX(claim->owed_minor, 0) - forgiven - m->bonus.covered_minor, 0);
    int64_t missing = MAX(cash - purse_available(&m->purse), 0);

    if (netting != NULL && claim->seq < netting->first_seq) {
        netting_measure(netting, r->currency, -claim->repaid_minor);
    }
    int64_t uncovered = money_uncovered(m, missing, MAX(claim->repaid_minor, 0), verdict);

    r->amount_minor = r->requested_minor - claim->house_minor - forgiven - missing;
    m->borrowed_minor = missing - uncovered;
    m->holds_changed |= claim->held_minor > 0; /* even if the house pays all */
    if (money_plan(m, r->debit, r->credit, r->amount_minor, verdict, fault) != 0 ||
        money_plan(m, (struct account){ACCOUNT_DEBT, r->player}, r->credit, m->borrowed_minor,
                   verdict, fault) != 0) {
        return -1;
    }
    return money_plan(m, house(), r->credit, claim->house_minor + forgiven + uncovered, verdict,
                      fault);
}

static int take(struct money *m, const struct record *credit, enum verdict *verdict,
                struct fault *fault)
{
    struct claim_back claim = {credit->seq, .house_minor = money_house_part(credit)};

    claim.owed_minor = m->record.requested_minor - claim.house_minor;
    if (money_repaid(m->state, credit, claim.owed_minor, &claim.repaid_minor, fault) != 0) {
        return -1;
    }
    m->bonus.repaid_minor = claim.repaid_minor;
    return money_take_back(m, &claim, verdict, fault);
}

/* A reinstated stake repays debt if its round's new split frees more cash than the stake takes. */
static int note_repaid_by_split(struct money *m, const struct record *debit, struct fault *fault)
{
    struct netting *netting = m->command->netting;

    if (money_repaid(m->state, debit, -debit->amount_minor, &m->bonus.repaid_minor, fault) != 0) {
        return -1;
    }
    if (netting != NULL && debit->seq < netting->first_seq) {
        netting_measure(netting, debit->currency, -m->bonus.repaid_minor);
    }
    return 0;
}

static int give(struct money *m, const struct record *debit, enum verdict *verdict,
                struct fault *fault)
{
    struct record *r = &m->record;

    r->amount_minor = r->requested_minor - money_house_part(debit);
    if ((debit->reinstates && debit->bonus.id.len > 0 &&
         note_repaid_by_split(m, debit, fault) != 0) ||
        money_plan(m, r->debit, r->credit, r->amount_minor, verdict, fault) != 0) {
        return -1;
    }
    return money_plan(m, r->debit, house(), money_house_part(debit), verdict, fault);
}

int money_undo(struct money *m, uint64_t seq, enum verdict *verdict, struct fault *fault)
{
    struct record undone;

    if (m->state->level < FEATURE_LEVEL_3) {
        return money_transfer(m, m->principal.policy.shortfall, verdict, fault);
    }
    if (state_record(m->state, seq, &undone, fault) != 0) {
        return -1;
    }
    return m->record.debit.kind == ACCOUNT_PLAYER ? take(m, &undone, verdict, fault)
                                                  : give(m, &undone, verdict, fault);
}
