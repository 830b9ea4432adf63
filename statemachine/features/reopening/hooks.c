/* What a restore means for the money rules: its answers to rules/mode.h and rules/hooks.h. */
#include "statemachine/rules/book.h"
#include "statemachine/features/reopening/state_reopening.h"

/* Waives a status that staff have set since the restore on a player who was active, because the
 * resent transaction is taken to have preceded that status. A freeze or a withdrawal lock is never
 * waived: staff can lift those, and a repair relies on a freeze to stop a duplicate player. */
enum verdict mode_waive_status(struct money *m, enum verdict failed)
{
    if (failed == VERDICT_PLAYER_FROZEN || failed == VERDICT_WITHDRAWALS_LOCKED ||
        !state_is_resending(m->state) || !TRY(state_was_unrestricted, m->state, m->record.player)) {
        return failed;
    }
    m->waived = failed;
    return VERDICT_APPLIED;
}

void hook_list_waived(const struct money *m, enum verdict check)
{
    state_put_waived(m->state, (struct waived){m->record.seq, check});
}

/* Whether someone other than the payment's first sender may have booked the record: a merge has
 * adopted it, or it is from before the cluster reopened. */
static bool may_stand_in(const struct state *s, const struct record *r)
{
    return r->adopted || state_precedes_opening(s, r->seq);
}

bool mode_is_restated(const struct money *m, const struct record *withdrawal)
{
    return withdrawal->adopted || (state_precedes_opening(m->state, withdrawal->seq) &&
                                   !slice_equal(m->command->principal, withdrawal->principal));
}

/* Whether a restore or a merge has concerned the player, and no merge is running. */
static bool may_be_rebooked(const struct money *m)
{
    return !mode_is_exempt(m->state) &&
           (m->state->reopening.closings > 0 || hook_was_merged(m->state, m->command->player));
}

/* After a restore, staff book lost payments from a statement, and the first senders resend the same
 * payments, even after the cluster has opened. Two reports with the same id, type, gateway and
 * player are then one payment, although each sender has its own ids. The same holds for a payment
 * that a merge has adopted, because the player's other copy may have answered such a resend. A
 * match is stored as an alias, so that later retries find the same record. */
bool mode_find_payment(struct money *m, struct entry_ref *first)
{
    struct state *s = m->state;
    const struct command *c = m->command;
    const struct payment_name name = {
        c->principal, c->id, c->gateway, c->player, .any_reporter = true, .same_player = true};
    struct record known;

    if (!state_may_have_aliases(s)) {
        return false;
    }
    bool aliased = TRY(state_alias, s, m->ids, c->id, &known);

    if (!aliased && !may_be_rebooked(m)) {
        return false;
    }
    bool found = TRY(state_payment, s, &name, first);

    /* An assignment has another id, so the report gets a conflict, as under shared_ids. */
    if ((!found || first->record.verdict != VERDICT_APPLIED) && c->type == COMMAND_DEPOSIT &&
        !is_legacy(s, LEGACY_UNRELATED_REPORTS) && !mode_is_exempt(s)) {
        return TRY(state_assignment, s, &name, first) &&
               (aliased || may_stand_in(s, &first->record));
    }
    /* Once the sender has an alias, its id is taken, whatever the type of this command. */
    if (!found || (aliased && known.seq == first->record.seq)) {
        return found;
    }
    if (first->record.type != c->type || first->record.verdict != VERDICT_APPLIED ||
        !may_stand_in(s, &first->record)) {
        return false;
    }
    state_put_alias(s, m->ids, c->id, first->record.seq);
    return true;
}

/* A tombstone would reject the original when that is resent, together with its win or the other
 * items of its call. A rollback whose original is unknown therefore waits until it has a waiver.
 * Even then it waits as long as the original is on the list of rejections. */
bool mode_awaits_original(const struct money *m)
{
    struct rejection_name name = {m->ids, .id = m->command->original};
    uint64_t number;

    if (!state_is_reopening(m->state) || m->original.transaction.rolled_by != 0 ||
        mode_is_exempt(m->state)) {
        return false;
    }
    if (!mode_lends(m->state) || TRY(state_find_rejection, m->state, &name, &number)) {
        return true;
    }
    name.step = STEP_OF_ITEM;
    return TRY(state_find_rejection, m->state, &name, &number);
}
