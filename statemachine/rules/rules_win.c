/* Bets, wins and the adjustments that act as them: the settlement and max_win policies. */
#include "statemachine/rules/bonus/rules_bonus.h"
#include "statemachine/rules/rules_money.h"
#include "statemachine/rules/staff/settle.h"
#include "statemachine/state/index.h"
#include "statemachine/state/provisional.h"
#include "statemachine/state/related.h"
#include "statemachine/state/settlement.h"
#include "statemachine/rules/shard/decided.h"

int rules_bet(struct money *m, enum verdict *verdict, struct fault *fault)
{
    /* A zero bet opens the balance, so that narrowing the currencies cannot stop its win. */
    m->holds_changed = m->record.requested_minor == 0;
    if ((m->bonus.is_begun ? bonus_bet(m, verdict, fault)
                           : money_transfer(m, SHORTFALL_REJECT, verdict, fault)) != 0) {
        return -1;
    }
    return m->player.has_early_wins && m->record.type == COMMAND_BET && *verdict == VERDICT_APPLIED
               ? settlement_early_wins(m->state, &m->record, &m->transaction.wins, fault)
               : 0;
}

static enum verdict check_settlement(enum settlement settlement, const struct bet_standing *bet)
{
    if (settlement == SETTLEMENT_UNCHECKED) {
        return VERDICT_APPLIED;
    }
    if (bet->exists && settlement == SETTLEMENT_ONCE && (bet->reversed || bet->wins > 0)) {
        return VERDICT_ALREADY_SETTLED;
    }
    return bet->exists && !bet->reversed ? VERDICT_APPLIED : VERDICT_INVALID_BET;
}

static int check_bet(const struct money *m, enum verdict *verdict, struct fault *fault)
{
    enum settlement settlement = m->principal.policy.settlement;
    const struct record *r = &m->record;
    const struct transaction *row = &m->original.transaction;
    struct bet_standing bet = {0};
    struct round round = {.voided = false};

    if (r->bet.len == 0 || r->type == COMMAND_SETTLE ||
        (m->has_bet && settlement == SETTLEMENT_UNCHECKED)) {
        return 0;
    }
    if (m->has_bet) {
        bet = (struct bet_standing){true, row->rolled_by != 0, .wins = (int64_t)row->wins};
    }
    int rc = decided_amend_bet(m, r->bet, &bet, fault);

    if (rc == 0 && bet.round.len > 0) {
        rc = state_round(m->state, r->principal, r->player, bet.round, &round, fault);
    }
    *verdict = rc == 1 && round.voided ? VERDICT_ROUND_CLOSED : check_settlement(settlement, &bet);
    return rc < 0 ? -1 : 0;
}

bool rules_exceeds_max_win(const struct policy *policy, struct slice currency, int64_t minor)
{
    for (uint8_t i = 0; i < policy->n_max_wins; i++) {
        if (slice_equal(policy->max_wins[i].currency, currency)) {
            return minor > policy->max_wins[i].amount_minor;
        }
    }
    return false;
}

static struct slice round_of_win(const struct money *m)
{
    return m->record.round.len == 0 && m->has_round ? m->original.record.round : m->record.round;
}

/* 1, 0 or -1. A round that was opened below level 3 has not counted its first wins. */
static int round_is_settled(const struct money *m, struct fault *fault)
{
    struct related related;
    struct record r;
    int rc;

    if (m->round.wins > 0 || m->round.leg.since != 0) {
        return m->round.wins > 0;
    }
    related_open_old(&related, m->state, &m->record, INDEX_ROUND, round_of_win(m));
    do {
        rc = related_next(&related, &r, fault);
    } while (rc == 1 && (r.type != COMMAND_WIN || related.rolled_by != 0 || !win_settles(&r)));
    related_close(&related);
    return rc;
}

/* Whether round_is_settled may miss a win that is not yet indexed: 1, 0 or -1. */
static int awaits_index(const struct money *m, struct fault *fault)
{
    struct index_progress progress;

    if (m->round.leg.since != 0) {
        return 0;
    }
    return index_progress(m->state, &progress, fault) != 0 ? -1 : progress.records_left > 0;
}

static int link_to_bet(struct money *m, struct fault *fault)
{
    struct record *r = &m->record;

    if (m->has_bet) {
        m->transaction.inherited = r->round.len == 0 && m->has_round;
        r->round = round_of_win(m);
        settlement_add_win(m->state, &m->original);
    } else if (r->bet.len > 0 && m->state->level >= FEATURE_LEVEL_3) {
        m->player.has_early_wins = true;
        return settlement_add_early_win(m->state, r, fault);
    }
    return 0;
}

/* What a settle has already made available cannot be held: it may be spent. */
static void hold_for_review(struct money *m, bool in_doubt)
{
    struct record *r = &m->record;
    int64_t added_minor = r->amount_minor - m->transaction.prepaid_minor;

    r->held = added_minor > 0 &&
              (in_doubt || (m->state->adoption != NULL
                                ? m->state->adoption->held
                                : m->command->needs_review ||
                                      rules_exceeds_max_win(&m->principal.policy, r->currency,
                                                            r->amount_minor)));
    m->purse.review_minor += r->held ? added_minor : 0;
    m->lost_minor = r->held ? 0 : -added_minor;
}

int rules_win(struct money *m, enum verdict *verdict, struct fault *fault)
{
    struct record *r = &m->record;
    const struct adoption *adoption = m->state->adoption;
    bool only_one = m->command->settles_round && win_settles(r);
    int settled = only_one && m->has_round ? round_is_settled(m, fault) : 0;
    int waits = settled == 0 && only_one && m->has_round ? awaits_index(m, fault) : 0;

    if (waits != 0) {
        *verdict = VERDICT_INDEXING;
        return waits < 0 ? -1 : 0;
    }
    if (settled == 0 && (only_one || (r->type == COMMAND_SETTLE && !settle_is_rebooked(m)))) {
        settled = decided_win_in_round(m, round_of_win(m), fault);
    }
    *verdict = settled == 1 ? VERDICT_ALREADY_SETTLED : VERDICT_APPLIED;
    if (settled < 0 || (settled == 0 && check_bet(m, verdict, fault) != 0)) {
        return -1;
    }
    /* The bet's rollback, or a win that replaced this one, may have overtaken it. */
    if (m->state->has_waiver && *verdict != VERDICT_ROUND_CLOSED &&
        (m->has_bet || r->bet.len == 0 || adoption != NULL)) {
        m->waived = *verdict;
        *verdict = VERDICT_APPLIED;
    }
    if (money_transfer(m, SHORTFALL_REJECT, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict != VERDICT_APPLIED) {
        return 0;
    }
    struct unmatched unmatched = {.n = 0};

    if ((settle_may_concern(m) && settle_replace(m, verdict, fault) != 0) ||
        (m->purse.has_had_settle && r->type != COMMAND_SETTLE &&
         settle_match_credit(m, &unmatched, fault) != 0)) {
        return -1;
    }
    int in_doubt = r->type == COMMAND_SETTLE ? m->command->needs_review : unmatched.in_doubt;

    if (in_doubt == 0 && m->purse.has_had_bonus) {
        in_doubt = decided_doubts_win(m, round_of_win(m), fault);
    }
    m->withheld = in_doubt == 1 || record_provisional_minor(r) > 0;
    hold_for_review(m, in_doubt == 1);
    if (in_doubt < 0 || (m->purse.has_had_bonus && r->type != COMMAND_ADJUST &&
                         bonus_win(m, verdict, fault) != 0)) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED && unmatched.n > 0 &&
        settle_note_unmatched(m, &unmatched, fault) != 0) {
        return -1;
    }
    /* A settle is not its bet's result: under `once`, that would bar the provider's. */
    return *verdict == VERDICT_APPLIED && r->type != COMMAND_SETTLE ? link_to_bet(m, fault) : 0;
}
