/* How levels below 11 linked staff's voids to what followed them; legacy.h has the contract. */
#include "statemachine/legacy/legacy.h"

#include "statemachine/legacy/play_stakes.h"
#include "statemachine/rules/netting.h"
#include "statemachine/rules/fees/request.h"
#include "statemachine/rules/stake/stake.h"

/* A void below level 10 has left no mark on its leg. */
bool legacy_may_have_void(const struct state *s, const struct leg *leg)
{
    return leg->has_void ||
           (leg->since != 0 && leg->first_bet != 0 && leg->first_bet < s->level_10_seq);
}

/* The provider knows nothing of a void, so the round's win may be that stake's result although
 * another stake stands. A play that is too long to search counts as such a case. */
enum hold_cause legacy_stake_of_play(const struct money *m)
{
    struct play_stakes play;
    struct record first;

    if (!is_legacy(m->state, LEGACY_GUESSES_STAKES) || !m->has_round ||
        !legacy_may_have_void(m->state, &m->round.leg) || !stake_is_of_round(m)) {
        return HOLD_CAUSE_NONE;
    }
    TRY(state_record, m->state, m->round.leg.first_bet, &first);
    return !play_stakes_read(m->state, &first, &play) || play.n_voided > 0 ? HOLD_CAUSE_STAKE_VOIDED
                                                                           : HOLD_CAUSE_NONE;
}

static bool is_refused_by_staff(const struct state *s, uint64_t seq)
{
    struct entry_ref old;

    TRY(state_record, s, seq, &old.record);
    NEED(state_transaction_of, s, &old.record, &old.transaction);
    if (old.transaction.corrects_void && old.transaction.released_by == 0 &&
        !MUTANT(s, MUTANT_FORGET_VOID)) {
        return true;
    }
    return old.transaction.rolled_by != 0 && stake_is_void(s, old.transaction.rolled_by);
}

bool legacy_corrects_void(const struct netting *n, const struct state *s, const struct record *win)
{
    if (n == NULL || win->type != COMMAND_WIN || is_legacy(s, LEGACY_FORGETS_VOIDS) ||
        !is_legacy(s, LEGACY_GUESSES_STAKES)) {
        return false;
    }
    for (const struct old_win *old = n->old_wins; old < n->old_wins + n->n_old_wins; old++) {
        if (is_legacy(s, LEGACY_VOIDS_BY_NAMES) && !old->is_candidate) {
            continue;
        }
        if (is_refused_by_staff(s, old->seq)) {
            return true;
        }
    }
    return false;
}

static bool voids_fees(const struct state *s)
{
    return !is_legacy(s, LEGACY_VOIDS_KEEP_FEES) && !mode_is_exempt(s);
}

/* A provider that rolls something of a request back returns that request's fees itself. */
bool legacy_can_void_adjustment(const struct state *s, const struct entry_ref *adjustment)
{
    struct request_entries request;

    if (!voids_fees(s)) {
        return false;
    }
    request_read(s, adjustment, &request);
    return adjustment->record.debit.kind != ACCOUNT_PLAYER || !request.has_rollback;
}

static bool has_seq(const uint64_t *seqs, size_t n, uint64_t seq)
{
    while (n > 0 && seqs[n - 1] != seq) {
        n--;
    }
    return n > 0;
}

/* Those are the fees of a standing win's request. A fee names no win, so staff must decide if that
 * request also has another round's win, or a rollback by the provider. */
enum verdict legacy_fees_of_entry(const struct state *s, const uint64_t *seqs, size_t n, size_t i,
                                  struct request_entries *request)
{
    struct entry_ref win = {.transaction.seq = 0};

    request->fees.n = 0;
    if (!voids_fees(s)) {
        return VERDICT_APPLIED;
    }
    TRY(state_record, s, seqs[i], &win.record);
    TRY(state_transaction_of, s, &win.record, &win.transaction);
    if (win.record.type != COMMAND_WIN || win.record.verdict != VERDICT_APPLIED ||
        win.transaction.rolled_by != 0) {
        return VERDICT_APPLIED;
    }
    request_read(s, &win, request);
    bool owns_fees = !request->has_rollback;

    for (unsigned k = 0; k < request->wins.n; k++) {
        owns_fees &= has_seq(seqs, n, request->wins.seqs[k]);
    }
    return request->has_standing_fee && !owns_fees ? VERDICT_FEE_UNCLEAR : VERDICT_APPLIED;
}
