#include "statemachine/queries/feed_round.h"

#include "statemachine/state/lifecycle.h"
#include "statemachine/state/settlement.h"

enum { LOOK_BACK_MAX = 64 }; /* records of the player */

/* A round dated after one of its records was opened before the preceding clock reset. */
static uint64_t effective_opening_ms(const struct state *s, const struct record *r,
                                     uint64_t opened_ms)
{
    uint64_t seq = r->seq;

    for (unsigned i = 0; opened_ms > r->at_ms && i < s->n_resets && s->resets[i].seq < r->seq;
         i++) {
        seq = s->resets[i].seq;
    }
    return state_effective_ms(s, seq, opened_ms);
}

/* Whether the bet is the first of its round, and a win came before it: 1, 0 or -1. */
static int was_overtaken(const struct state *s, const struct record *bet, const struct round *round,
                         struct fault *fault)
{
    bool round_has_win = false;
    uint64_t seq = bet->previous;
    struct record r;

    for (int n = 0; seq != 0 && n < LOOK_BACK_MAX; n++, seq = r.previous) {
        if (state_record(s, seq, &r, fault) != 0) {
            return -1;
        }
        if (r.at_ms < round->opened_at_ms) {
            break;
        }
        if (r.verdict != VERDICT_APPLIED || !slice_equal(r.principal, bet->principal) ||
            !slice_equal(r.round, bet->round)) {
            continue;
        }
        if (r.type == COMMAND_BET) {
            return 0;
        }
        round_has_win |= r.type == COMMAND_WIN && win_settles(&r);
    }
    return round_has_win;
}

static enum stakes_change change_without_leg(const struct record *r, const struct record *subject)
{
    if (r->type == COMMAND_BET || r->reinstates) {
        return STAKE_ADDED;
    }
    if (subject->type == COMMAND_BET && slice_equal(r->original, subject->id)) {
        return STAKE_REMOVED;
    }
    bool settles = r->type == COMMAND_ROUND_CLOSE || r->type == COMMAND_SETTLE ||
                   (r->type == COMMAND_WIN && win_settles(r));

    return settles ? STAKES_SETTLED : STAKES_KEPT;
}

int feed_describe_round(const struct state *s, const struct record *subject,
                        const struct record *member, const struct record *r, struct feed_round *out,
                        struct fault *fault)
{
    struct round round;
    int rc = member->round.len == 0
                 ? 0
                 : state_round(s, record_provider(member), r->player, member->round, &round, fault);

    if (rc < 1) {
        return rc;
    }
    out->name = member->round;
    out->opened_ms = effective_opening_ms(s, member, round.opened_at_ms);
    out->had_settle = round.provisional.seq != 0;
    out->closed = round.closed_by != 0;
    if (round.leg.since != 0) {
        bool waits =
            lifecycle_of_round(&round) == LIFECYCLE_WAITING && round.leg.first_bet <= r->seq;

        out->change = waits ? STAKES_SET : STAKES_SETTLED;
        out->bet_seq = round.leg.first_bet;
        out->stake_minor = round.leg.stake_minor;
        return 0;
    }
    rc = r->type == COMMAND_BET ? was_overtaken(s, r, &round, fault) : 0;
    out->change = rc == 1 ? STAKES_KEPT : change_without_leg(r, subject);
    out->bet_seq = subject->seq;
    out->stake_minor = subject->requested_minor;
    return rc < 0 ? -1 : 0;
}
