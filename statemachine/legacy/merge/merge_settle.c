/* Puts the owner's settles under review after a merge decision, so that a win is not paid twice.
 *
 * An ordinary win either replaces a settle or is held. A win that staff pay by a decision is booked
 * as a correction, which can do neither. The settle is therefore held instead: it is voided, and
 * booked again as a held settle (legacy/settle/rebook.c). The same happens if staff on the
 * stray have voided a settle that the owner has under another id or for another amount. */
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/features/settle/settle.h"
#include "statemachine/state/settlement.h"
#include "statemachine/types/dialect/foreign_id.h"

static const char hold_reason[] = "A decision in a merge may have paid the settled win.";

/* Whether the record is the void with which `hold` begins. */
static bool is_hold(const struct record *r)
{
    return r->type == COMMAND_ROLLBACK && r->actor.len > 0 && slice_is(r->reason, hold_reason);
}

/* Voids the settle, and books what no win has replaced of it again as a held settle. Returns false
 * if a rule rejects either step. */
static bool hold(const struct adoptee *a, const struct command *staff, const struct settle *settle)
{
    const int64_t left = provisional_left(settle->provisional);
    const struct command common = {.origin = staff->origin,
                                   .principal = staff->principal,
                                   .key = staff->key,
                                   .provider = a->record->principal,
                                   .player = a->record->player,
                                   .reason = slice_of(hold_reason)};
    char storage[ID_MAX + 1];

    if (!settle_suspend(a->state, &common, settle)) {
        return false;
    }
    if (left == 0) {
        return true;
    }
    struct slice id = id_for_next_record(a->state, slice_of(MERGE_CATEGORY), "held", storage);

    return settle_book_held(a->state, &common, id, settle->entry.record.seq, left);
}

static bool hold_in_round(const struct adoptee *a, const struct command *staff, struct slice name)
{
    const struct record *win = a->record;
    struct settle settle;
    struct round round;

    if (name.len == 0 || !TRY(state_round, a->state, win->principal, win->player, name, &round)) {
        return true;
    }
    if (round.provisional.amount_minor == 0 || !slice_equal(round.currency, win->currency)) {
        return true;
    }
    TRY(state_settle, a->state, round.provisional.seq, &settle);
    return hold(a, staff, &settle);
}

/* Holds each settle of the win's provider and currency that is not held yet and has this amount;
 * any amount with SETTLES_ALL. The work is bounded by the number of settles that staff have paid to
 * this player. */
static bool hold_all(const struct adoptee *a, const struct command *staff, int64_t amount_minor)
{
    struct settles settles;
    struct settle settle;

    if (!TRY(state_settles, a->state, a->record, amount_minor, &settles)) {
        return true;
    }
    /* A settle that another win has replaced is not held now. This note keeps it from becoming
     * available if that win is rolled back. */
    TRY(state_note_unmatched, a->state, a->record, a->state->seq + 1, amount_minor);
    for (uint64_t seq = settles.last_seq; settles.n_open > 0 && seq != 0;
         seq = settle.previous_seq) {
        TRY(state_settle, a->state, seq, &settle);
        if (provisional_left(settle.provisional) > 0 &&
            (amount_minor == SETTLES_ALL || amount_minor == settle.entry.record.amount_minor)) {
            settles.n_open--;
            if (!entry_is_held(&settle.entry) && !hold(a, staff, &settle)) {
                return false;
            }
        }
    }
    return true;
}

bool merge_hold_settles(const struct adoptee *a, const struct command *staff)
{
    struct record win = *a->record;
    struct slice of_bet = slice_of("");
    char name[ID_MAX];
    struct principal provider;
    struct entry_ref bet;
    struct id_space ids;

    win.seq = 0; /* the stray's seq means nothing in this ledger */
    TRY(state_id_space, a->state, win.principal, win.player, &ids);
    const bool has_bet = TRY(settlement_find_bet, a->state, ids, &win, &bet);

    if (has_bet && bet.record.round.len > 0 && !slice_equal(bet.record.round, win.round)) {
        of_bet = id_copy(bet.record.round, name);
    }
    NEED(state_principal, a->state, win.principal, &provider);
    const bool attributed =
        !provider.policy.review_settles && settle_attributes(a->state, &win, has_bet);

    return hold_in_round(a, staff, win.round) && hold_in_round(a, staff, of_bet) &&
           hold_all(a, staff, attributed ? win.requested_minor : SETTLES_ALL);
}

bool merge_voids_other_settle(const struct adoptee *a)
{
    const struct record *r = a->record;
    struct entry_ref own;

    if (!merge_find_entry(a->state, r, r->original, &own) || own.record.type != COMMAND_SETTLE) {
        return false;
    }
    if (own.transaction.rolled_by == 0) {
        return is_hold(r) ||
               (settle_is_automatic(&own.record) && own.record.amount_minor != r->requested_minor);
    }
    TRY(state_record, a->state, own.transaction.rolled_by, &own.record);
    return settle_is_automatic(&own.record) || (is_hold(&own.record) && !is_hold(r));
}

bool merge_hold_voided(const struct adoptee *a, const struct command *staff)
{
    const struct record *r = a->record;
    struct slice id = r->original;

    if (r->type != COMMAND_ROLLBACK || r->actor.len == 0 ||
        !foreign_id_strip(&id, slice_of(SETTLE_ID_SUFFIX))) {
        return true;
    }
    return hold_in_round(a, staff, r->round);
}
