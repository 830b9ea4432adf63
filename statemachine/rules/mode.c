/* The answers to the questions of mode.h that several modes share.
 *
 * A reopening is the time after a restore in which senders resend what may have been lost. A resent
 * command still meets the checks that can be repeated, but its rejection is not recorded, so its id
 * stays free for a retry. The rejection of an adopted or rebooked command is recorded only if
 * another shard had recorded the same one.
 *
 * Staff can give a *waiver* to the resent commands that are still being rejected
 * (features/reopening/resend.h). Missing money then becomes debt. A waiver lets a win pass the
 * check of its bet only if the order of arrival can explain the failure, as when the bet's rollback
 * was resent before the win. It does not help a resent win whose named bet is missing, or that is
 * rejected with round_closed. A resent record that needed a waiver is listed for staff. From level
 * 4, so is an applied resent record that meets a bonus, because the lost order of the transactions
 * may have decided how their money was split. */
#include <sys/param.h>

#include "statemachine/rules/book.h"
#include "statemachine/legacy/legacy.h"

enum verdict mode_waive_bet(struct money *m, enum verdict failed)
{
    /* A waiver covers only failures that the order of arrival can explain: the bet's rollback, or a
     * win that replaced this win, may have been resent first. */
    bool may_be_overtaken = m->has_bet || m->record.bet.len == 0 || mode_is_exempt(m->state);

    if (!mode_lends(m->state) || !may_be_overtaken || failed == VERDICT_ROUND_CLOSED ||
        failed == VERDICT_INDEXING) {
        return failed;
    }
    m->waived = failed;
    return VERDICT_APPLIED;
}

bool mode_was_applied(const struct state *s)
{
    return mode_adoption(s) != NULL ? mode_adoption(s)->verdict == VERDICT_APPLIED
                                    : mode_is_exempt(s);
}

bool mode_holds(const struct state *s)
{
    return mode_adoption(s) != NULL ? mode_adoption(s)->held : mode_kind(s) == MODE_REBOOKED;
}

int64_t mode_forgiven_minor(const struct state *s, const struct claim_back *claim)
{
    if (!mode_is_exempt(s)) {
        return 0;
    }
    int64_t minor = mode_adoption(s) != NULL ? mode_adoption(s)->forgiven_minor : 0;

    return MAX(MIN(minor - claim->house_minor, claim->owed_minor + claim->held_minor), 0);
}

bool mode_records(const struct state *s, enum verdict rejection)
{
    if (mode_is_exempt(s)) {
        return mode_adoption(s) != NULL && mode_adoption(s)->verdict == rejection;
    }
    return !state_is_reopening(s);
}

void mode_mark(struct money *m)
{
    m->record.adopted = mode_is_counted_elsewhere(m->state) ||
                        (mode_is_exempt(m->state) && m->record.verdict == VERDICT_TOMBSTONE);
}

/* Whether a resent transaction's result may differ from its first one because of a bonus. The order
 * of a player's transactions decides which bets draw on a bonus, and thus how their wins are split.
 * The original order is lost, so such transactions are listed for staff. */
static bool depends_on_lost_order(const struct money *m)
{
    return state_is_reopening(m->state) && !is_legacy(m->state, LEGACY_UNLISTED_ORDER) &&
           (m->record.bonus.id.len > 0 || purse_has_live_bonus(m->state, &m->purse) ||
            (m->has_round && m->round.bonus_leg != 0));
}

void mode_note(struct money *m)
{
    struct adoption *adoption = mode_adoption(m->state);

    if (adoption != NULL) {
        adoption->taken.counterparty_minor += m->outside.counterparty_minor;
        adoption->taken.shortfall_minor += m->outside.shortfall_minor;
    } else if (!mode_is_exempt(m->state) && m->waived != VERDICT_APPLIED) {
        hook_list_waived(m, m->waived);
    } else if (depends_on_lost_order(m)) {
        hook_list_waived(m, VERDICT_BONUS_ACTIVE);
    }
}
