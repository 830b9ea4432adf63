/* The rules of rounds: opened by the first applied bet or win that names them, closed on purpose.
 *
 * A round is keyed by provider, player and name, whatever the session or game. Closed, it takes no
 * more bets; wins and rollbacks come when they come. */
#include "statemachine/rules/rules_money.h"
#include "statemachine/rules/staff/round_guard.h"
#include "statemachine/state/profile.h"

static struct slice provider_of(const struct command *c)
{
    return c->provider.len > 0 ? c->provider : c->principal;
}

int rules_round_end(struct state *s, const struct command *c, struct fault *fault)
{
    struct round round;
    int rc = state_round(s, provider_of(c), c->player, c->round, &round, fault);

    if (rc < 0) {
        return -1;
    }
    if (rc == 0) { /* only rollbacks and adjustments named it: it opens and closes at once */
        round = round_begin(s, c->currency);
    }
    if (round.closed_by == 0 || (c->type == COMMAND_ROUND_VOID && !round.voided)) {
        if (round.closed_by != 0 && round.leg.since != 0) {
            state_put_past_close(s, c->player, round.closed_by);
        }
        round.voided = c->type == COMMAND_ROUND_VOID;
        round.closed_by = s->seq;
        round.closed_at_ms = s->clock_ms;
        state_put_round(s, provider_of(c), c->player, c->round, &round);
    }
    return 0;
}

int rules_find_round(struct money *m, struct fault *fault)
{
    const struct command *c = m->command;
    bool follows_bet = m->has_bet && m->state->level >= FEATURE_LEVEL_3;
    struct slice of_bet = follows_bet ? m->original.record.round : slice_of("");
    int rc = 0;

    if (of_bet.len > 0) {
        rc = state_round(m->state, c->principal, c->player, of_bet, &m->round, fault);
        m->bet_voided = rc == 1 && m->round.voided;
    }
    if (rc >= 0 && c->round.len > 0 && !slice_equal(c->round, of_bet)) {
        m->bet_in_other_round = of_bet.len > 0;
        rc = state_round(m->state, c->principal, c->player, c->round, &m->round, fault);
    }
    m->has_round = rc == 1;
    return rc < 0 ? -1 : 0;
}

/* No dialect can report a closed round, and some have bets after the win that ended it. Their bets
 * therefore reopen a round, unless staff have voided it. A resent bet may follow its round's end.
 */
bool rules_round_rejects(const struct money *m)
{
    bool needs_open =
        m->command->type == COMMAND_BET && !m->command->of_dialect && !state_is_resending(m->state);

    return m->bet_voided ||
           (m->has_round && (m->round.voided || (needs_open && m->round.closed_by != 0)));
}

/* Level 2 kept no trace of a reopening, so its records get the benefit of the doubt. */
bool rules_round_was_closed(const struct state *s, const struct round *round, uint64_t seq)
{
    return round->closed_by != 0 || round->reopened_by > seq ||
           (s->level >= FEATURE_LEVEL_3 && !state_is_level_3(s, seq));
}

/* What it names; the round's currency is that of its record. */
static int named(struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct command *c = m->command;
    int rc;

    if (money_principal(m, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict != VERDICT_APPLIED) {
        return 0;
    }
    rc = state_player(m->state, c->player, &m->player, fault);
    if (rc < 1) {
        *verdict = VERDICT_UNKNOWN_PLAYER;
        return rc;
    }
    rc = state_round(m->state, provider_of(c), c->player, c->round, &m->round, fault);
    if (rc < 1) {
        *verdict = VERDICT_UNKNOWN_ROUND;
        return rc;
    }
    m->record.currency = m->round.currency;
    if (money_currency(m, m->round.currency, verdict, fault) != 0 ||
        round_guard_check(m->state, c, verdict, fault) != 0) {
        return -1;
    }
    return money_player(m, verdict, fault);
}

int rules_round_begin(struct money *m, struct state *s, const struct command *c, struct decision *d,
                      struct fault *fault)
{
    return money_begin_new(m, s, c, named, d, fault);
}

int rules_round_close(struct state *s, const struct command *c, struct decision *d,
                      struct fault *fault)
{
    enum verdict verdict = VERDICT_APPLIED;
    struct money m;
    int rc = rules_round_begin(&m, s, c, d, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    if (m.tombstoned) {
        verdict = VERDICT_ROLLED_BACK;
    }
    if (money_book(&m, verdict, d, fault) != 0) {
        return -1;
    }
    return verdict == VERDICT_APPLIED ? rules_round_end(s, c, fault) : 0;
}
