/* Wins, and adjustments that act as wins: the settlement and max_win policies. */
#include "statemachine/rules/rules_money.h"
#include "statemachine/state/settlement.h"

static enum verdict check_settlement(const struct money *m, bool has_bet)
{
    enum settlement settlement = m->principal.policy.settlement;
    const struct transaction *bet = &m->original.transaction;

    if (settlement == SETTLEMENT_UNCHECKED || m->record.bet.len == 0) {
        return VERDICT_APPLIED;
    }
    if (has_bet && settlement == SETTLEMENT_ONCE && (bet->rolled_by != 0 || bet->wins != 0)) {
        return VERDICT_ALREADY_SETTLED;
    }
    return has_bet && bet->rolled_by == 0 ? VERDICT_APPLIED : VERDICT_INVALID_BET;
}

static bool exceeds_max_win(const struct policy *policy, const struct record *r)
{
    for (uint8_t i = 0; i < policy->n_max_wins; i++) {
        if (slice_equal(policy->max_wins[i].currency, r->currency)) {
            return r->amount_minor > policy->max_wins[i].amount_minor;
        }
    }
    return false;
}

int rules_win(struct money *m, enum verdict *verdict, struct fault *fault)
{
    struct record *r = &m->record;
    int has_bet = settlement_find_bet(m->state, m->ids, r, &m->original, fault);

    if (has_bet < 0) {
        return -1;
    }
    *verdict = check_settlement(m, has_bet);
    if (money_transfer(m, SHORTFALL_REJECT, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict != VERDICT_APPLIED) {
        return 0;
    }
    if (has_bet) {
        settlement_add_win(m->state, &m->original);
    }
    if (exceeds_max_win(&m->principal.policy, r)) {
        r->held = true;
        m->purse.review_minor += r->amount_minor;
    }
    return 0;
}
