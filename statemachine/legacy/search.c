/* Levels 1 and 2 did not note some facts in their rows that today's rules need, such as a round's
 * wins and a bet's further rollbacks. For a round or bet from those levels, these functions search
 * the ledger's indexes instead. */
#include <sys/param.h>

#include "statemachine/rules/book.h"
#include "statemachine/rules/related.h"
#include "statemachine/state/settlement.h"

static bool has_win(const struct money *m, struct slice round)
{
    struct related related;
    struct record r;
    bool found = false;

    related_open_old(&related, m->state, &m->record, INDEX_ROUND, round);
    while (!found && related_next(&related, &r)) {
        found = r.type == COMMAND_WIN && related.rolled_by == 0 && win_settles(&r);
    }
    related_close(&related);
    return found;
}

enum verdict legacy_check_round(const struct money *m, struct slice round)
{
    struct index_progress progress;

    if (m->round.leg.since != 0) {
        return VERDICT_APPLIED;
    }
    if (has_win(m, round)) {
        return VERDICT_ALREADY_SETTLED;
    }
    TRY(index_progress, m->state, &progress);
    return progress.records_left > 0 ? VERDICT_INDEXING : VERDICT_APPLIED;
}

/* Level 2 did not note a reinstatement in the bet's row. A reinstatement took another amount than
 * the bet only if a part was written off, so there is no search while house:shortfall is zero. */
uint64_t legacy_find_stake(const struct state *s, const struct record *bet, uint64_t seq)
{
    const struct account house = {ACCOUNT_HOUSE, slice_of("shortfall")};
    wide_sum written_off = 0;
    struct related related;
    struct record r;

    if (is_legacy(s, LEGACY_UNDOES_BY_AMOUNT) || !was_legacy(s, seq, LEGACY_UNDOES_BY_AMOUNT)) {
        return seq;
    }
    TRY(state_balance, s, house, bet->currency, &written_off);
    if (written_off == 0) {
        return seq;
    }
    related_open_old(&related, s, bet, INDEX_REFERENCE, bet->id);
    while (related_next(&related, &r)) {
        if (r.type == COMMAND_ROLLBACK) {
            seq = MAX(seq, related.rolled_by);
        }
    }
    related_close(&related);
    return seq;
}

/* Level 2 did not mark a rollback that had moved nothing as undone. */
static bool rollback_stands(const struct state *s, const struct record *rollback)
{
    struct related related;
    struct record r;
    bool stands = true;

    if (rollback->actor.len > 0) {
        return true; /* a void */
    }
    related_open_old(&related, s, rollback, INDEX_REFERENCE, rollback->id);
    while (stands && related_next(&related, &r)) {
        stands = r.type != COMMAND_ROLLBACK;
    }
    related_close(&related);
    return stands;
}

bool legacy_has_other_rollback(const struct money *m, const struct entry_ref *bet)
{
    struct related related;
    struct record r;
    bool found = false;

    related_open_old(&related, m->state, &bet->record, INDEX_REFERENCE, bet->record.id);
    while (!found && related_next(&related, &r)) {
        found = r.type == COMMAND_ROLLBACK && related.rolled_by == 0 &&
                r.seq >= bet->transaction.rolled_by && r.seq != m->original.record.seq &&
                rollback_stands(m->state, &r);
    }
    related_close(&related);
    return found;
}

/* When a player moves to a time zone further west, the purse's date can be ahead of the player's
 * date. Levels 1 and 2 overlook that, and compare only with the purse's date. */
bool legacy_counted_by_date(const struct money *m, enum limit_period period)
{
    uint32_t then = period_of_day(period, player_day(&m->player, m->original.record.at_ms));

    return then == period_of_day(period, m->purse.day) ||
           (!is_legacy(m->state, LEGACY_PERIODS_BY_DATE) &&
            then == period_of_day(period, player_day(&m->player, m->state->clock_ms)));
}
