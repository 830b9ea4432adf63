/* Level 3: holds for review what may pay a missing win twice (see matching.h).
 *
 * A win that cannot be matched with a settle may still be the win that the settle has paid, sent
 * under another round or bet. So whichever of the two comes second is held. For example, staff
 * settle round A for 100. A win of 100 for round B is then held. A win of 70 for round B is paid if
 * that round has a bet, and is held if it has none.
 *
 * A settle is also held if it names no stake, and its split between cash and bonus funds depends on
 * which bet it is for. */
#include "statemachine/features/settle/settle.h"

#include <sys/param.h>

#include "statemachine/features/bonus/bonus.h"
#include "statemachine/state/settlement.h"
#include "statemachine/types/shard/merge.h"

enum {
    SEARCHED_MAX = 10000, /* records of a player; bounds the time of one apply */
    OVERTAKEN_MAX = 100,  /* records of a player between a win and the bet that it overtook */
};

/* Whether the win is the result that the settle has paid. A promotional win never is, because it
 * may come on top of any play. */
static bool is_for(const struct money *m, const struct settle *settle)
{
    const struct record *win = &m->record;
    const struct provisional *p = &settle->provisional;

    if (win->win_kind == WIN_PROMO || m->principal.policy.review_settles ||
        p->takes == SETTLE_TAKES_NONE ||
        (p->takes == SETTLE_TAKES_EQUAL && win->amount_minor != p->amount_minor)) {
        return false;
    }
    if (win->bet.len == 0) {
        return p->takes_unnamed;
    }
    return m->has_bet && (p->takes_any_bet ? m->original.record.seq < p->seq
                                           : slice_equal(win->bet, settle->entry.record.bet));
}

/* Whether the win has the amount of another settle, and so may be that settle's money. That does no
 * harm yet if the win is the first to replace an available settle of the same amount. */
static bool fits_another(const struct money *m, const struct settle *settle)
{
    const int64_t amount = m->record.amount_minor;
    const struct provisional *p = &settle->provisional;
    const bool fits_own = amount == p->amount_minor;
    struct settles equal;

    if (amount == 0 || (fits_own && p->won_minor == 0 && !entry_is_held(&settle->entry))) {
        return false;
    }
    TRY(state_settles, m->state, &m->record, amount, &equal);
    return equal.n_standing > fits_own;
}

bool legacy_win_is_for(const struct money *m, const struct settle *settle)
{
    return is_for(m, settle) && !fits_another(m, settle);
}

void legacy_count_stake(struct provisional *p, bool is_reinstated, int change)
{
    if (change > 0) {
        p->takes_unnamed = false;
        p->takes_any_bet &= !is_reinstated; /* the settle may not have counted it */
    }
}

/* Whether a credit belongs to a known bet or a staked round. `round` is the one that it names, or
 * NULL. */
static bool is_attributed(const struct record *credit, bool has_bet, const struct round *round)
{
    if (credit->bet.len > 0) {
        return has_bet;
    }
    return round != NULL && (round->bets > 0 || round->provisional.amount_minor != 0);
}

/* The round that r names, read into *round; NULL unless it has r's currency. */
static const struct round *find_round(const struct state *s, const struct record *r,
                                      struct round *round)
{
    bool found = r->round.len > 0 && TRY(state_round, s, r->principal, r->player, r->round, round);

    return found && slice_equal(round->currency, r->currency) ? round : NULL;
}

bool settle_attributes(const struct state *s, const struct record *credit, bool has_bet)
{
    struct round round;

    return is_attributed(credit, has_bet, find_round(s, credit, &round));
}

/* Notes that the credit may be the money of the settle in `round`, which the credit or its bet
 * names. A win that was meant for another settle of the same amount may have replaced this settle.
 * So even a replaced settle is in doubt while one of its amount is open. Returns true in that case,
 * and if this settle is open itself. */
static bool match_round(struct money *m, const struct round *round)
{
    struct settles equal;

    if (round == NULL || round->provisional.amount_minor == 0) {
        return false;
    }
    const bool follows = round->provisional.seq == m->transaction.settle_seq;

    TRY(state_settles, m->state, &m->record, round->provisional.amount_minor, &equal);
    if (follows && (provisional_left(round->provisional) != 0 || equal.n_standing <= 1)) {
        return false;
    }
    m->hooks.unmatched_minor[m->hooks.n_unmatched++] = round->provisional.amount_minor;
    return equal.n_open > 0;
}

bool legacy_match_credit(struct money *m)
{
    const struct record *r = &m->record;
    const struct round *round =
        m->has_round && slice_equal(m->round.currency, r->currency) ? &m->round : NULL;
    struct settles settles;
    struct round other;
    bool in_doubt = false;

    if (r->amount_minor == m->transaction.prepaid_minor) { /* it adds nothing */
        return false;
    }
    if (m->bet_in_other_round) {
        in_doubt = match_round(m, find_round(m->state, &m->original.record, &other));
    } else if (r->type == COMMAND_ADJUST) {
        round = find_round(m->state, r, &other);
    }
    in_doubt |= match_round(m, round);
    if (m->transaction.settle_seq != 0) { /* legacy_win_is_for has compared the amounts */
        return in_doubt;
    }
    /* A provider may send the missing win under another play. Only its amount shows that. */
    int64_t amount = is_attributed(r, m->has_bet, round) && !m->principal.policy.review_settles
                         ? r->amount_minor
                         : SETTLES_ALL;

    TRY(state_settles, m->state, r, amount, &settles);
    m->hooks.unmatched_minor[m->hooks.n_unmatched++] = amount;
    return in_doubt || settles.n_open > 0;
}

void legacy_note_credit(const struct money *m)
{
    for (unsigned i = 0; i < m->hooks.n_unmatched; i++) {
        TRY(state_note_unmatched, m->state, &m->record, m->record.seq, m->hooks.unmatched_minor[i]);
    }
}

bool hook_doubts_release(const struct money *m)
{
    const struct record *held = &m->original.record;
    struct settles all;
    struct settle settle;
    uint64_t unmatched_seq;

    if (!mode_is_counted_elsewhere(m->state)) {
        return false;
    }
    if (held->type != COMMAND_SETTLE) { /* a rollback may restore a replaced settle */
        TRY(state_settles, m->state, held, SETTLES_ALL, &all);
        return all.n_standing > 0;
    }
    TRY(state_settle, m->state, held->seq, &settle);
    TRY(state_last_unmatched, m->state, held, &unmatched_seq);
    return settle.provisional.takes == SETTLE_TAKES_NONE || unmatched_seq > held->seq;
}

static bool is_credit(const struct record *r, const struct record *settle)
{
    return (r->type == COMMAND_WIN || r->type == COMMAND_ADJUST) && r->amount_minor > 0 &&
           r->credit.kind == ACCOUNT_PLAYER && slice_equal(r->principal, settle->principal) &&
           slice_equal(r->currency, settle->currency);
}

/* Whether the correction `r` may have paid the settle's win already. A merge's decision is booked
 * as a correction too, and counts whatever its amount, because it does not say which win it
 * pays. */
static bool may_be_corrected(const struct record *r, const struct record *settle)
{
    return r->type == COMMAND_CORRECTION && r->amount_minor > 0 &&
           r->credit.kind == ACCOUNT_PLAYER && slice_equal(r->currency, settle->currency) &&
           (r->amount_minor == settle->requested_minor || slice_is(r->category, MERGE_CATEGORY));
}

/* Whether an earlier credit may be the win that the settle is for. */
static bool may_be_result(const struct money *m, const struct record *credit, bool after_opening)
{
    bool in_round = slice_equal(credit->round, m->record.round);
    struct entry_ref bet;

    if ((after_opening || in_round) &&
        (credit->amount_minor == m->record.requested_minor || m->principal.policy.review_settles)) {
        return true;
    }
    if (in_round) {
        return credit->type == COMMAND_ADJUST;
    }
    if (TRY(settlement_find_bet, m->state, m->ids, credit, &bet)) {
        return slice_equal(bet.record.round, m->record.round);
    }
    return after_opening && !settle_attributes(m->state, credit, false);
}

static void add_credit(const struct money *m, const struct record *credit, bool after_opening,
                       enum settle_takes *takes)
{
    struct transaction row = {0};

    TRY(state_transaction_of, m->state, credit, &row);
    if (row.rolled_by != 0) {
        return;
    }
    if (may_be_result(m, credit, after_opening)) {
        *takes = SETTLE_TAKES_NONE;
    } else if (slice_equal(credit->round, m->record.round)) {
        *takes = SETTLE_TAKES_EQUAL;
    }
}

/* The bets of a round that have been seen so far. */
struct bets {
    struct stakes stake; /* the last that was not zero */
    bool has_zero;
    bool differ; /* in the share that bonus funds have paid */
};

static bool is_in_round(const struct record *r, const struct record *settle)
{
    return slice_equal(r->round, settle->round) && slice_equal(r->principal, settle->principal);
}

static void add_bet(struct bets *bets, const struct record *r, const struct record *settle)
{
    if (r->type != COMMAND_BET || r->verdict != VERDICT_APPLIED || !is_in_round(r, settle) ||
        !slice_equal(r->currency, settle->currency)) {
        return;
    }
    if (r->amount_minor == 0) {
        bets->has_zero = true;
        return;
    }
    bets->differ |= (wide_sum)r->bonus.amount_minor * bets->stake.all_minor !=
                    (wide_sum)bets->stake.bonus_minor * r->amount_minor;
    bets->stake = (struct stakes){r->amount_minor, r->bonus.amount_minor};
}

static bool is_split_in_doubt(const struct money *m, const struct bets *bets)
{
    /* The shard that paid an adopted settle has judged it by its own spins. */
    bool has_spins = !mode_is_exempt(m->state) && m->purse.has_had_bonus &&
                     m->purse.bonus.spins_seq != 0 &&
                     !state_is_past(m->state, m->purse.bonus.spins_until_ms);

    return bets->differ || (has_spins && (bets->has_zero || bets->stake.all_minor == 0));
}

/* Searches the player's records, newest first, to decide which wins may replace a new settle:
 * - No win, if the settle's win may have come already, or if there are too many records to tell.
 * - Only a win of the same amount, if the round has had a credit. The provider may send that
 *   earlier win again under a new id.
 * - Otherwise any win. */
static enum settle_takes search(const struct money *m, uint64_t since, uint64_t opened_by,
                                struct bets *bets)
{
    enum settle_takes takes =
        mode_kind(m->state) == MODE_REBOOKED ? SETTLE_TAKES_NONE : SETTLE_TAKES_ANY;
    struct record r = {.previous = m->player.last_seq};
    unsigned n_before = 0;

    for (unsigned n = 0; takes != SETTLE_TAKES_NONE && r.previous != 0 && n_before < OVERTAKEN_MAX;
         n++) {
        if (n == SEARCHED_MAX) {
            return SETTLE_TAKES_NONE;
        }
        TRY(state_record, m->state, r.previous, &r);
        /* A play that took place on another shard is older than its seqs here. */
        if (mode_is_counted_elsewhere(m->state) || (r.adopted && is_in_round(&r, &m->record))) {
            since = opened_by = 0;
        }
        if (is_credit(&r, &m->record)) {
            add_credit(m, &r, r.seq > since, &takes);
        }
        if (r.seq > since && may_be_corrected(&r, &m->record)) {
            takes = SETTLE_TAKES_NONE;
        }
        n_before += r.seq < opened_by;
        add_bet(bets, &r, &m->record);
    }
    return takes;
}

bool legacy_begin_settle(const struct money *m, uint64_t opened_by, struct provisional *p)
{
    const bool names_stake = m->has_bet && m->original.record.amount_minor > 0;
    const struct round *round = &m->round;
    struct bets bets = {0};

    p->takes =
        (uint8_t)search(m, names_stake ? m->original.record.seq : opened_by, opened_by, &bets);
    /* A round from below level 3 has no legs, so each of its bets may be a play of its own. */
    if (m->record.bet.len == 0) {
        p->takes_any_bet =
            round->leg.since != 0 ? round->bets == round->leg.bets : round->bets <= 1;
    }
    p->takes_unnamed = p->takes_any_bet || (m->has_bet && round->bets <= 1);
    return p->takes == SETTLE_TAKES_NONE || (!names_stake && is_split_in_doubt(m, &bets));
}
