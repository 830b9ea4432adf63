/* The owner's settles, when a decision pays a win that may be the one they stand for.
 *
 * A decision is a correction, so it can neither replace a settle nor be held. The settle is
 * therefore voided, and what no win had replaced is booked again as a held settle.
 *
 * Guarantee: the player never has both available, and loses neither without a review. */
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/rules/staff/settle.h"
#include "statemachine/state/provisional.h"
#include "statemachine/state/settlement.h"

/* Returns 1, or 0 if the rule rejects the command, or -1. */
static int run(const struct adoptee *a, rule_fn *rule, const struct command *c)
{
    struct decision d = {.verdict = VERDICT_APPLIED};
    struct state *s = a->state;

    s->adoption = &(struct adoption){.held = true, .at_ms = s->clock_ms};
    s->has_waiver = true; /* what the player has spent becomes debt under every policy */
    int rc = rule(s, c, &d, a->fault);

    s->adoption = NULL;
    s->has_waiver = false;
    return rc != 0 ? -1 : d.verdict == VERDICT_APPLIED && !d.repeats;
}

/* Returns as run does. */
static int hold(const struct adoptee *a, const struct command *staff, const struct settle *settle)
{
    const struct record *r = &settle->entry.record;
    const struct decimal left = {provisional_left(settle->provisional), r->scale};
    char original[RECORD_ID_MAX], round[ID_MAX], bet[ID_MAX], id[ID_MAX + 1];
    const struct command common = {
        .origin = staff->origin,
        .principal = staff->principal,
        .key = staff->key,
        .provider = a->record->principal,
        .player = a->record->player,
        .reason = slice_of("A decision in a merge may have paid the settled win.")};
    struct command take_back = common, again = common;

    memcpy(original, r->id.base, r->id.len);
    take_back.type = COMMAND_VOID;
    take_back.original = (struct slice){original, r->id.len};
    again.type = COMMAND_SETTLE;
    again.round = id_copy(r->round, round);
    again.bet = id_copy(r->bet, bet);
    again.currency = a->record->currency;
    again.amount = left;
    int rc = run(a, rules_void, &take_back);

    if (rc < 1 || provisional_left(settle->provisional) == 0) {
        return rc;
    }
    again.id = id_for_next_record(a->state, slice_of(MERGE_CATEGORY), "held", id);
    return run(a, rules_settle, &again);
}

static int hold_in_round(const struct adoptee *a, const struct command *staff, struct slice name)
{
    const struct record *win = a->record;
    struct settle settle;
    struct round round;
    int rc = name.len == 0
                 ? 0
                 : state_round(a->state, win->principal, win->player, name, &round, a->fault);

    if (rc < 1 || round.provisional.amount_minor == 0 ||
        !slice_equal(round.currency, win->currency)) {
        return rc < 0 ? -1 : 1;
    }
    return state_settle(a->state, round.provisional.seq, &settle, a->fault) != 0
               ? -1
               : hold(a, staff, &settle);
}

/* Holds each available settle of the win's provider and currency that has this amount, or
 * SETTLES_ALL. Its work grows only with the settles that staff have paid to this player. */
static int hold_all(const struct adoptee *a, const struct command *staff, int64_t amount_minor)
{
    struct settles settles;
    struct settle settle;
    int rc = state_settles(a->state, a->record, amount_minor, &settles, a->fault);

    if (rc < 1) {
        return rc < 0 ? -1 : 1;
    }
    /* A settle that is replaced now must not come back with the rollback of its win. */
    if (state_note_unmatched(a->state, a->record, amount_minor, a->fault) != 0) {
        return -1;
    }
    for (uint64_t seq = settles.last_seq; rc == 1 && settles.n_open > 0 && seq != 0;
         seq = settle.previous_seq) {
        if (state_settle(a->state, seq, &settle, a->fault) != 0) {
            return -1;
        }
        if (provisional_left(settle.provisional) > 0 &&
            (amount_minor == SETTLES_ALL || amount_minor == settle.entry.record.amount_minor)) {
            settles.n_open--;
            rc = entry_is_held(&settle.entry) ? 1 : hold(a, staff, &settle);
        }
    }
    return rc;
}

int merge_hold_settles(const struct adoptee *a, const struct command *staff)
{
    struct record win = *a->record;
    struct slice of_bet = slice_of("");
    char name[ID_MAX];
    struct entry_ref bet;
    struct id_space ids;

    win.seq = 0; /* the stray's means nothing here */
    int has_bet = state_id_space(a->state, win.principal, win.player, &ids, a->fault) != 0
                      ? -1
                      : settlement_find_bet(a->state, ids, &win, &bet, a->fault);

    if (has_bet == 1 && bet.record.round.len > 0 && !slice_equal(bet.record.round, win.round)) {
        of_bet = id_copy(bet.record.round, name);
    }
    int attributed = has_bet < 0 ? -1 : settle_attributes(a->state, &win, has_bet == 1, a->fault);
    int rc = attributed < 0 ? -1 : hold_in_round(a, staff, win.round);

    rc = rc == 1 ? hold_in_round(a, staff, of_bet) : rc;
    return rc == 1 ? hold_all(a, staff, attributed == 1 ? win.requested_minor : SETTLES_ALL) : rc;
}
