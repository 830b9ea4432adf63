/* Describes what a feed entry does to stuck rounds and open stakes; feed_round.h has the contract.
 *
 * Some answers need the player's earlier records, and those searches are bounded, so that a player
 * with a long history cannot slow the feed down. A search reads at most 64 records, or 256 for the
 * paid bet behind a free spin. Beyond that bound, a bet counts as waiting for its result, and a
 * free spin's win counts as promotional. Only reports use these answers, so no balance depends on
 * them. */
#include "statemachine/queries/feed_round.h"

#include "statemachine/state/lifecycle.h"
#include "statemachine/state/profile.h"
#include "statemachine/state/settlement.h"

/* How many of the player's earlier records a search reads. The search for the paid bet behind a
 * free spin reads more, because a slot game's feature can have a hundred free spins, each with a
 * bet and a win. */
enum { LOOK_BACK_MAX = 64, FEATURE_LOOK_BACK_MAX = 256 };

/* The opening time of the round of `r`, capped by later clock resets. If the round's time is later
 * than that of its record `r`, the round was opened before the last reset that precedes `r`, so
 * that reset caps it too. */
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

/* Whether the bet is the first of its round, and a win of the round came before it. Such a bet
 * already has its result, and does not wait. Returns 1, 0 or -1. */
static int was_overtaken(const struct feed_window *w, const struct record *bet,
                         const struct round *round, struct fault *fault)
{
    bool round_has_win = false;
    uint64_t seq = bet->previous;
    struct record r;

    for (int n = 0; seq != 0 && n < LOOK_BACK_MAX; n++, seq = r.previous) {
        if (feed_window_predates(w, seq, round->opened_at_ms)) {
            return round_has_win;
        }
        if (feed_window_record(w, seq, &r, NULL, fault) != 0) {
            return -1;
        }
        if (r.at_ms < round->opened_at_ms) {
            return round_has_win;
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
    return round_has_win && seq == 0; /* if seq is not 0, an earlier bet may lie further back */
}

static enum stakes_change change_without_leg(const struct record *r, const struct record *subject)
{
    if (record_is(r, CATEGORY_RETAKE)) { /* the stake has its result: the win that is released */
        return STAKES_KEPT;
    }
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

/* Takes the bet `seq` off the leg if it is one of the leg's, and has a win. Returns 0 or -1, and
 * sets *previous to the player's record before it. */
static int drop_if_won(const struct feed_window *w, const struct record *member, uint64_t seq,
                       struct round *round, uint64_t *previous, struct fault *fault)
{
    struct transaction row = {0};
    struct record r;

    if (feed_window_record(w, seq, &r, NULL, fault) != 0) {
        return -1;
    }
    *previous = r.previous;
    if (r.type != COMMAND_BET || r.verdict != VERDICT_APPLIED ||
        !slice_equal(r.principal, record_provider(member)) ||
        !slice_equal(r.round, member->round)) {
        return 0;
    }
    if (state_transaction_of(w->state, &r, &row, fault) < 0) {
        return -1;
    }
    if (row.wins > 0 && row.rolled_by == 0 && round->leg.bets > 0) {
        round->leg.bets--;
        round->leg.stake_minor -= r.requested_minor;
    }
    return 0;
}

/* A leg does not count a win that names one of its bets under another round. Such a win leaves
 * `changed_by`, so this looks for the bets from there back, and takes them off the caller's copy.
 */
static int drop_bets_won_elsewhere(const struct feed_window *w, const struct record *member,
                                   struct round *round, struct fault *fault)
{
    const uint64_t first_bet = round->leg.first_bet;
    uint64_t seq = round->changed_by;

    if (seq == 0 || first_bet == 0 || lifecycle_of_round(round) != LIFECYCLE_WAITING) {
        return 0;
    }
    for (int n = 0; seq > first_bet && n < LOOK_BACK_MAX; n++) {
        if (drop_if_won(w, member, seq, round, &seq, fault) != 0) {
            return -1;
        }
    }
    return drop_if_won(w, member, first_bet, round, &seq, fault);
}

int feed_describe_round(const struct feed_window *w, const struct record *subject,
                        const struct record *member, const struct record *r, struct feed_round *out,
                        struct fault *fault)
{
    struct round round;
    int rc = feed_window_round(w, member, &round, fault);

    if (rc < 1) {
        return rc;
    }
    out->name = member->round;
    out->opened_ms = effective_opening_ms(w->state, member, round.opened_at_ms);
    out->had_settle = round.provisional.seq != 0;
    out->closed = round.closed_by != 0;
    if (drop_bets_won_elsewhere(w, member, &round, fault) != 0) {
        return -1;
    }
    if (round.leg.since != 0) {
        bool waits =
            lifecycle_of_round(&round) == LIFECYCLE_WAITING && round.leg.first_bet <= r->seq;

        out->change = waits ? STAKES_SET : STAKES_SETTLED;
        out->bet_seq = round.leg.first_bet;
        out->stake_minor = round.leg.stake_minor;
        return 0;
    }
    rc = r->type == COMMAND_BET ? was_overtaken(w, r, &round, fault) : 0;
    out->change = rc == 1 ? STAKES_KEPT : change_without_leg(r, subject);
    out->bet_seq = subject->seq;
    out->stake_minor = subject->requested_minor;
    return rc < 0 ? -1 : 0;
}

/* Whether a win of the bet's round came between the bet and `later`, and still stood then: 1, 0 or
 * -1. */
static int was_settled(const struct feed_window *w, const struct record *bet,
                       const struct record *later, struct fault *fault)
{
    uint64_t seq = later->previous;
    struct record r;

    for (int n = 0; seq > bet->seq && n < LOOK_BACK_MAX; n++, seq = r.previous) {
        if (feed_window_record(w, seq, &r, NULL, fault) != 0) {
            return -1;
        }
        if (r.verdict == VERDICT_APPLIED && r.type == COMMAND_WIN && win_settles(&r) &&
            slice_equal(r.principal, bet->principal) &&
            (slice_equal(r.round, bet->round) || slice_equal(r.bet, bet->id))) {
            struct transaction row = {0};

            if (state_transaction_of(w->state, &r, &row, fault) < 0) {
                return -1;
            }
            if (row.rolled_by == 0 || row.rolled_by > later->seq) {
                return 1;
            }
        }
    }
    return 0;
}

/* A call can close a round without an entry of its own. That close is attributed to the last entry
 * before it. Returns 1 and sets *out if `r` is that entry; else returns 0 or -1. */
static int find_close(const struct feed_window *w, const struct record *member,
                      const struct round *round, const struct record *r, struct feed_stake *out,
                      struct fault *fault)
{
    int rc = round->closed_by == r->seq;

    if (rc == 0 && (round->reopened_by > r->seq || round->voided)) {
        rc = state_past_close(w->state, r->player, r->seq, fault);
    }
    if (rc == 1 && round->leg.since != 0) {
        *out = (struct feed_stake){member->round,
                                   effective_opening_ms(w->state, member, round->opened_at_ms),
                                   .change = STAKES_SETTLED};
    }
    return rc;
}

/* A call that closes one round may end with a rollback in another round. The close is then
 * attributed to that rollback, which does not name the closed round. This finds the round through
 * the player's recent bets. */
static int find_other_close(const struct feed_window *w, const struct record *rollback,
                            struct feed_stake *out, struct fault *fault)
{
    uint64_t seq = rollback->previous;
    struct round round;
    struct record r;
    int rc = 0;

    for (int n = 0; rc == 0 && seq != 0 && n < LOOK_BACK_MAX; n++, seq = r.previous) {
        if (feed_window_record(w, seq, &r, NULL, fault) != 0) {
            return -1;
        }
        if (r.type == COMMAND_BET && r.verdict == VERDICT_APPLIED &&
            slice_equal(r.principal, rollback->principal) &&
            (rc = feed_window_round(w, &r, &round, fault)) == 1) {
            rc = find_close(w, &r, &round, rollback, out, fault);
        }
    }
    return rc;
}

static int describe_stake(const struct feed_window *w, const struct record *subject,
                          const struct round *round, const struct record *r, struct feed_stake *out,
                          struct fault *fault)
{
    int settled = 0;

    out->change = r->verdict == VERDICT_APPLIED ? change_without_leg(r, subject) : STAKES_KEPT;
    out->bet_seq = subject->seq;
    out->amount_minor = subject->requested_minor - subject->bonus.amount_minor;
    if (out->change == STAKE_ADDED && round->closed_by != 0 && round->closed_by < r->seq) {
        settled = 1;
    } else if (out->change == STAKE_ADDED) {
        settled =
            r->reinstates ? was_settled(w, subject, r, fault) : was_overtaken(w, r, round, fault);
    }
    if (settled == 1 || out->change == STAKES_KEPT) {
        out->opened_ms = 0;
    }
    return settled < 0 ? -1 : 0;
}

int feed_describe_stakes(const struct feed_window *w, const struct record *subject,
                         const struct record *member, struct feed_entry *entry, struct fault *fault)
{
    struct feed_context *context = &entry->context;
    const struct record *r = &entry->record;
    struct round round;
    int rc = feed_window_round(w, member, &round, fault);

    context->in_old_round = rc == 1 && round.leg.since == 0;
    if (rc == 1 && !context->in_old_round) {
        context->stake.round = member->round;
        context->stake.opened_ms = effective_opening_ms(w->state, member, round.opened_at_ms);
        if (describe_stake(w, subject, &round, r, &context->stake, fault) != 0) {
            return -1;
        }
    }
    if (rc == 1) {
        rc = find_close(w, member, &round, r, &context->closes, fault);
    }
    if (rc == 0 && r->type == COMMAND_ROLLBACK && state_is_level_3(w->state, r->seq)) {
        rc = find_other_close(w, r, &context->closes, fault);
    }
    return rc < 0 ? -1 : 0;
}

/* The change for a provider that sends a result for each bet. */
static enum stakes_change change_of_own_bet(enum crediting crediting, const struct record *r,
                                            const struct record *subject, const struct record *bet)
{
    if (r->verdict != VERDICT_APPLIED) {
        return STAKES_KEPT;
    }
    if (r->type == COMMAND_ROUND_CLOSE || r->type == COMMAND_ROUND_VOID) {
        return crediting == CREDITS_AND_CLOSES && slice_equal(r->principal, record_provider(r))
                   ? STAKES_KEPT
                   : STAKES_SETTLED;
    }
    if (r->reinstates && subject->type == COMMAND_WIN) {
        return bet != NULL ? STAKE_REMOVED : STAKES_KEPT;
    }
    enum stakes_change change = change_without_leg(r, subject);

    return change == STAKES_SETTLED && bet != NULL ? STAKE_REMOVED : change;
}

/* The reversal of a result leaves its bet waiting again, unless that bet has a win or has been
 * rolled back. */
static int describe_lost_result(const struct feed_window *w, const struct record *bet,
                                struct feed_round *out, struct fault *fault)
{
    struct transaction row;
    int rc = state_transaction_of(w->state, bet, &row, fault);

    if (rc == 1 && row.wins == 0 && row.rolled_by == 0) {
        out->change = STAKE_ADDED;
    }
    return rc < 0 ? -1 : 0;
}

int feed_describe_own_bet(const struct feed_window *w, const struct record *subject,
                          const struct record *member, const struct record *bet,
                          struct feed_entry *entry, struct fault *fault)
{
    struct feed_context *context = &entry->context;
    struct feed_round *round = &context->in_round;
    const struct record *r = &entry->record, *staked = bet != NULL ? bet : subject;
    bool has_leg = round->opened_ms != 0 && !context->in_old_round;
    const int crediting = has_leg ? feed_window_crediting(w, member, fault) : CREDITS_ROUNDS;

    if (crediting <= CREDITS_ROUNDS) {
        return crediting;
    }
    const enum stakes_change change = change_of_own_bet(crediting, r, subject, bet);

    context->stake.change = change;
    context->stake.bet_seq = staked->seq;
    context->stake.opened_ms = change == STAKES_KEPT ? 0 : round->opened_ms;
    if (context->in_bets_round.opened_ms != 0) { /* the bet waits there */
        round->change = STAKES_KEPT;
        round->closed &= crediting != CREDITS_AND_CLOSES;
        round = &context->in_bets_round;
    }
    round->change = change;
    round->bet_seq = staked->seq;
    round->stake_minor = staked->requested_minor;
    if (crediting == CREDITS_AND_CLOSES) {
        round->closed = false;
        context->closes.opened_ms = 0;
    }
    const bool is_result = subject->type == COMMAND_SETTLE ||
                           (subject->type == COMMAND_WIN && crediting == CREDITS_BETS);

    return r->type == COMMAND_ROLLBACK && !r->reinstates && is_result && bet != NULL
               ? describe_lost_result(w, bet, round, fault)
               : 0;
}

static bool is_paid_bet(const struct record *r)
{
    return r->type == COMMAND_BET && r->verdict == VERDICT_APPLIED && r->requested_minor > 0;
}

/* Whether a paid bet of the win's round precedes it: 1, 0 or -1. */
static int follows_paid_bet(const struct feed_window *w, const struct record *win,
                            struct fault *fault)
{
    uint64_t seq = win->previous;
    struct round round;
    struct record r;
    int rc = feed_window_round(w, win, &round, fault);

    for (int n = 0; rc == 1 && seq != 0 && n < FEATURE_LOOK_BACK_MAX; n++, seq = r.previous) {
        if (feed_window_record(w, seq, &r, NULL, fault) != 0) {
            return -1;
        }
        if (r.at_ms < round.opened_at_ms) {
            break;
        }
        if (is_paid_bet(&r) && slice_equal(r.principal, win->principal) &&
            slice_equal(r.round, win->round) && slice_equal(r.currency, win->currency)) {
            return 1;
        }
    }
    return rc < 0 ? -1 : 0;
}

int feed_describe_promotion(const struct feed_window *w, const struct record *subject,
                            const struct record *bet, struct feed_context *context,
                            struct fault *fault)
{
    if (subject->type != COMMAND_WIN || subject->win_kind != WIN_FREESPIN) {
        context->promotional = subject->type == COMMAND_WIN && subject->win_kind == WIN_PROMO;
        context->jackpot = subject->type == COMMAND_WIN && subject->win_kind == WIN_JACKPOT;
        return 0;
    }
    int paid = bet != NULL && is_paid_bet(bet) ? 1 : follows_paid_bet(w, subject, fault);

    context->promotional = paid == 0;
    return paid < 0 ? -1 : 0;
}
