/* A win that cannot be matched with a settle may still be the one that it paid. Whichever of the
 * two comes second is held for review. So is a settle whose split depends on the bet it is for. */
#include "statemachine/rules/staff/settle.h"

#include <sys/param.h>

#include "statemachine/state/provisional.h"
#include "statemachine/state/settlement.h"
#include "statemachine/types/shard/merge.h"

enum {
    SEARCHED_MAX = 10000, /* records of a player; bounds the time of one apply */
    OVERTAKEN_MAX = 100,  /* records of a player between a win and the bet that it overtook */
};

/* Whether a credit belongs to a known bet or a staked round. `round` is the one that it names, or
 * NULL. */
static bool is_attributed(const struct record *credit, bool has_bet, const struct round *round)
{
    if (credit->bet.len > 0) {
        return has_bet;
    }
    return round != NULL && (round->bets > 0 || round->provisional.amount_minor != 0);
}

/* 1, 0 or -1. */
static int find_round(const struct state *s, const struct record *r, struct round *round,
                      struct fault *fault)
{
    int rc =
        r->round.len == 0 ? 0 : state_round(s, r->principal, r->player, r->round, round, fault);

    return rc == 1 ? slice_equal(round->currency, r->currency) : rc;
}

int settle_attributes(const struct state *s, const struct record *credit, bool has_bet,
                      struct fault *fault)
{
    struct round round;
    int rc = find_round(s, credit, &round, fault);

    return rc < 0 ? -1 : is_attributed(credit, has_bet, rc == 1 ? &round : NULL);
}

/* For a round that the credit or its bet names. The win of an equal settle may have replaced this
 * one, so a replaced settle is no more certain than its equals. */
static int match_round(const struct money *m, const struct round *round, struct unmatched *u,
                       struct fault *fault)
{
    struct settles equal;

    if (round == NULL || round->provisional.amount_minor == 0) {
        return 0;
    }
    const bool follows = round->provisional.seq == m->transaction.settle_seq;

    if (state_settles(m->state, &m->record, round->provisional.amount_minor, &equal, fault) < 0) {
        return -1;
    }
    if (!follows || (provisional_left(round->provisional) == 0 && equal.n_standing > 1)) {
        u->amounts_minor[u->n++] = round->provisional.amount_minor;
        u->in_doubt |= equal.n_open > 0;
    }
    return 0;
}

int settle_match_credit(const struct money *m, struct unmatched *unmatched, struct fault *fault)
{
    const struct record *r = &m->record;
    const struct round *round =
        m->has_round && slice_equal(m->round.currency, r->currency) ? &m->round : NULL;
    struct settles settles;
    struct round other;

    if (r->amount_minor == m->transaction.prepaid_minor) { /* it adds nothing */
        return 0;
    }
    if (r->type == COMMAND_ADJUST || m->bet_in_other_round) {
        int rc = find_round(m->state, m->has_bet ? &m->original.record : r, &other, fault);

        if (rc < 0 ||
            (m->has_bet && match_round(m, rc == 1 ? &other : NULL, unmatched, fault) != 0)) {
            return -1;
        }
        round = m->has_bet ? round : rc == 1 ? &other : NULL;
    }
    if (match_round(m, round, unmatched, fault) != 0) {
        return -1;
    }
    if (m->transaction.settle_seq != 0) { /* settle_replace has compared the amounts */
        return 0;
    }
    /* A provider may send the missing win under another play. Only its amount shows that. */
    int64_t amount = is_attributed(r, m->has_bet, round) && !m->principal.policy.review_settles
                         ? r->amount_minor
                         : SETTLES_ALL;

    if (state_settles(m->state, r, amount, &settles, fault) < 0) {
        return -1;
    }
    unmatched->amounts_minor[unmatched->n++] = amount;
    unmatched->in_doubt |= settles.n_open > 0;
    return 0;
}

int settle_note_unmatched(const struct money *m, const struct unmatched *unmatched,
                          struct fault *fault)
{
    for (unsigned i = 0; i < unmatched->n; i++) {
        if (state_note_unmatched(m->state, &m->record, unmatched->amounts_minor[i], fault) != 0) {
            return -1;
        }
    }
    return 0;
}

int settle_doubts_release(const struct money *m, struct fault *fault)
{
    const struct record *held = &m->original.record;
    struct settles all;
    struct settle settle;
    uint64_t unmatched_seq;

    if (held->type != COMMAND_SETTLE) { /* a rollback may restore a replaced settle */
        return state_settles(m->state, held, SETTLES_ALL, &all, fault) < 0 ? -1
                                                                           : all.n_standing > 0;
    }
    if (state_settle(m->state, held->seq, &settle, fault) != 0 ||
        state_last_unmatched(m->state, held, &unmatched_seq, fault) != 0) {
        return -1;
    }
    return settle.provisional.takes == SETTLE_TAKES_NONE || unmatched_seq > held->seq;
}

static bool is_credit(const struct record *r, const struct record *settle)
{
    return (r->type == COMMAND_WIN || r->type == COMMAND_ADJUST) && r->amount_minor > 0 &&
           r->credit.kind == ACCOUNT_PLAYER && slice_equal(r->principal, settle->principal) &&
           slice_equal(r->currency, settle->currency);
}

/* Staff may have paid the win by a correction. A merge's decision is one, and does not say whose
 * win it pays. */
static bool may_be_corrected(const struct record *r, const struct record *settle)
{
    return r->type == COMMAND_CORRECTION && r->amount_minor > 0 &&
           r->credit.kind == ACCOUNT_PLAYER && slice_equal(r->currency, settle->currency) &&
           (r->amount_minor == settle->requested_minor || slice_is(r->category, MERGE_CATEGORY));
}

/* Whether an earlier credit may be the win that the settle is for: 1, 0 or -1. */
static int may_be_result(const struct money *m, const struct record *credit, bool after_opening,
                         struct fault *fault)
{
    bool in_round = slice_equal(credit->round, m->record.round);
    struct entry_ref bet;

    if ((after_opening || in_round) &&
        (credit->amount_minor == m->record.requested_minor || m->principal.policy.review_settles)) {
        return 1;
    }
    if (in_round) {
        return credit->type == COMMAND_ADJUST;
    }
    int rc = settlement_find_bet(m->state, m->ids, credit, &bet, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : slice_equal(bet.record.round, m->record.round);
    }
    rc = settle_attributes(m->state, credit, false, fault);
    return rc < 0 ? -1 : after_opening && rc == 0;
}

static int add_credit(const struct money *m, const struct record *credit, bool after_opening,
                      enum settle_takes *takes, struct fault *fault)
{
    struct transaction row = {0};

    if (state_transaction_of(m->state, credit, &row, fault) < 0) {
        return -1;
    }
    if (row.rolled_by != 0) {
        return 0;
    }
    int rc = may_be_result(m, credit, after_opening, fault);

    if (rc == 1 || slice_equal(credit->round, m->record.round)) {
        *takes = rc == 1 ? SETTLE_TAKES_NONE : SETTLE_TAKES_EQUAL;
    }
    return rc < 0 ? -1 : 0;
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
    bool has_spins = m->state->adoption == NULL && m->purse.has_had_bonus &&
                     m->purse.bonus.spins_seq != 0 &&
                     !state_is_past(m->state, m->purse.bonus.spins_until_ms);

    return bets->differ || (has_spins && (bets->has_zero || bets->stake.all_minor == 0));
}

int settle_find_doubts(const struct money *m, uint64_t opened_by, struct settle_doubts *doubts,
                       struct fault *fault)
{
    const bool names_stake = m->has_bet && m->original.record.amount_minor > 0;
    uint64_t since = names_stake ? m->original.record.seq : opened_by;
    struct record r = {.previous = m->player.last_seq};
    struct bets bets = {0};
    unsigned n_before = 0;

    doubts->takes = settle_is_rebooked(m) ? SETTLE_TAKES_NONE : SETTLE_TAKES_ANY;
    for (unsigned n = 0;
         doubts->takes != SETTLE_TAKES_NONE && r.previous != 0 && n_before < OVERTAKEN_MAX; n++) {
        if (n == SEARCHED_MAX) {
            doubts->takes = SETTLE_TAKES_NONE;
            break;
        }
        if (state_record(m->state, r.previous, &r, fault) != 0) {
            return -1;
        }
        /* A play that took place on another shard is older than its seqs here. */
        if (money_is_counted_elsewhere(m) || (r.adopted && is_in_round(&r, &m->record))) {
            since = opened_by = 0;
        }
        if (is_credit(&r, &m->record) &&
            add_credit(m, &r, r.seq > since, &doubts->takes, fault) != 0) {
            return -1;
        }
        if (r.seq > since && may_be_corrected(&r, &m->record)) {
            doubts->takes = SETTLE_TAKES_NONE;
        }
        n_before += r.seq < opened_by;
        add_bet(&bets, &r, &m->record);
    }
    doubts->split = !names_stake && is_split_in_doubt(m, &bets);
    return 0;
}
