/* The owner's settles, when a decision pays a win that may be the one they stand for, or when the
 * stray's staff have voided a settle that the owner has in another form.
 *
 * A decision is a correction, so it can neither replace a settle nor be held. The settle is held
 * instead (staff/settle_rebook.c). */
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/rules/staff/settle.h"
#include "statemachine/state/provisional.h"
#include "statemachine/state/settlement.h"
#include "statemachine/types/dialect/foreign_id.h"

static const char hold_reason[] = "A decision in a merge may have paid the settled win.";

/* Whether the record is the void with which `hold` begins. */
static bool is_hold(const struct record *r)
{
    return r->type == COMMAND_ROLLBACK && r->actor.len > 0 && slice_is(r->reason, hold_reason);
}

/* Returns 1, or 0 if a rule rejects it, or -1. */
static int hold(const struct adoptee *a, const struct command *staff, const struct settle *settle)
{
    const int64_t left = provisional_left(settle->provisional);
    const struct command common = {.origin = staff->origin,
                                   .principal = staff->principal,
                                   .key = staff->key,
                                   .provider = a->record->principal,
                                   .player = a->record->player,
                                   .reason = slice_of(hold_reason)};
    char storage[ID_MAX + 1];
    int rc = settle_suspend(a->state, &common, settle, a->fault);

    if (rc < 1 || left == 0) {
        return rc;
    }
    struct slice id = id_for_next_record(a->state, slice_of(MERGE_CATEGORY), "held", storage);

    return settle_book_held(a->state, &common, id, settle->entry.record.seq, left, a->fault);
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
    /* A settle that is replaced now must not become available with the rollback of its win. */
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
    struct principal provider;
    struct entry_ref bet;
    struct id_space ids;

    win.seq = 0; /* the stray's means nothing here */
    int has_bet = state_id_space(a->state, win.principal, win.player, &ids, a->fault) != 0
                      ? -1
                      : settlement_find_bet(a->state, ids, &win, &bet, a->fault);

    if (has_bet == 1 && bet.record.round.len > 0 && !slice_equal(bet.record.round, win.round)) {
        of_bet = id_copy(bet.record.round, name);
    }
    if (has_bet < 0 || state_principal(a->state, win.principal, &provider, a->fault) != 1) {
        return -1;
    }
    int attributed = provider.policy.review_settles
                         ? 0
                         : settle_attributes(a->state, &win, has_bet == 1, a->fault);
    int rc = attributed < 0 ? -1 : hold_in_round(a, staff, win.round);

    rc = rc == 1 ? hold_in_round(a, staff, of_bet) : rc;
    return rc == 1 ? hold_all(a, staff, attributed == 1 ? win.requested_minor : SETTLES_ALL) : rc;
}

int merge_voids_other_settle(const struct adoptee *a)
{
    const struct record *r = a->record;
    struct entry_ref own;
    struct id_space ids;
    int rc = state_id_space(a->state, r->principal, r->player, &ids, a->fault) != 0
                 ? -1
                 : state_entry(a->state, ids, r->original, &own, a->fault);

    if (rc < 1 || own.record.type != COMMAND_SETTLE) {
        return rc < 0 ? -1 : 0;
    }
    if (own.transaction.rolled_by == 0) {
        return is_hold(r) ||
               (settle_is_automatic(&own.record) && own.record.amount_minor != r->requested_minor);
    }
    if (state_record(a->state, own.transaction.rolled_by, &own.record, a->fault) != 0) {
        return -1;
    }
    return settle_is_automatic(&own.record) || (is_hold(&own.record) && !is_hold(r));
}

int merge_hold_voided(const struct adoptee *a, const struct command *staff)
{
    const struct record *r = a->record;
    struct slice id = r->original;

    return r->type == COMMAND_ROLLBACK && r->actor.len > 0 &&
                   foreign_id_strip(&id, slice_of(SETTLE_ID_SUFFIX))
               ? hold_in_round(a, staff, r->round)
               : 1;
}
