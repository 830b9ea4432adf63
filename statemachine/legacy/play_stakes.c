/* Reads the stakes of one play of a round; play_stakes.h has the contract.
 *
 * As in book_round.c, a bet begins a new play if the play before it has a bet and a result that
 * still stood at that moment. */
#include "statemachine/legacy/play_stakes.h"

#include <sys/param.h>

#include "statemachine/rules/related.h"
#include "statemachine/rules/stake/stake.h"
#include "statemachine/state/settlement.h"

static void clear(struct play_stakes *play)
{
    play->n_standing = play->n_returned = play->n_voided = 0;
    play->has_unnamed_payment = false;
}

static void add_bet(const struct state *s, struct entry_ref *bet, struct play_stakes *play)
{
    TRY(state_transaction_of, s, &bet->record, &bet->transaction);
    const enum hold_cause cause = stake_of_bet(s, bet);

    if (cause == HOLD_CAUSE_NONE) {
        play->n_standing++;
    } else if (cause == HOLD_CAUSE_STAKE_VOIDED) {
        play->voided[play->n_voided++] = bet->record.seq;
    } else {
        play->n_returned++;
    }
}

static bool is_result(const struct record *r)
{
    return r->type == COMMAND_SETTLE || (r->type == COMMAND_WIN && win_settles(r));
}

static bool is_unnamed_payment(const struct state *s, const struct record *r)
{
    struct transaction row = {0};

    if (r->bet.len == 0) {
        return r->type == COMMAND_SETTLE || win_is_unnamed(r);
    }
    if (r->type == COMMAND_WIN && r->amount_minor > 0) {
        TRY(state_transaction_of, s, r, &row);
    }
    return row.is_for_round;
}

bool play_stakes_read(const struct state *s, const struct record *member, struct play_stakes *play)
{
    struct round round = {.leg.since = 0};
    struct entry_ref entry = {.transaction.seq = 0};
    const struct record *r = &entry.record;
    uint64_t result_until = 0; /* the play has a result up to this seq */
    bool has_bet = false;
    struct related related;
    unsigned n = 0;

    clear(play);
    TRY(state_round, s, member->principal, member->player, member->round, &round);
    related_open(&related, s, member->principal, member->player);
    related_seek(&related, INDEX_ROUND, member->round);
    play->is_current = round.leg.since != 0 && member->seq >= round.leg.since;
    if (play->is_current) {
        related.after_seq = round.leg.since - 1;
    }
    while (related_next(&related, &entry.record) && ++n <= PLAY_RECORDS_MAX) {
        if (!slice_equal(r->currency, member->currency)) {
            continue;
        }
        if (r->type != COMMAND_BET) {
            const uint64_t until = related.rolled_by != 0 ? related.rolled_by : UINT64_MAX;

            result_until = is_result(r) ? MAX(result_until, until) : result_until;
            play->has_unnamed_payment |= related.rolled_by == 0 && is_unnamed_payment(s, r);
            continue;
        }
        if (has_bet && !play->is_current && (r->seq < result_until || r->seq == round.leg.since)) {
            if (r->seq > member->seq) {
                break;
            }
            clear(play);
            result_until = 0;
        }
        has_bet = true;
        if (r->amount_minor > 0) {
            add_bet(s, &entry, play);
        }
    }
    related_close(&related);
    if (n > PLAY_RECORDS_MAX) {
        clear(play);
    }
    return n <= PLAY_RECORDS_MAX;
}
