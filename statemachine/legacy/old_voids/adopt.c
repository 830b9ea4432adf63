/* Makes the changed play of voids from below level 11, when a later entry or a release first meets
 * one of them. The play gets what is voided or held in the round's current play, or in all of a
 * voided round, and the named entry with its bet and that bet's wins. */
#include "statemachine/features/voids/voids.h"

#include <sys/param.h>

#include "statemachine/rules/related.h"
#include "statemachine/rules/stake/stake.h"
#include "statemachine/state/settlement.h"

struct found {
    uint64_t seqs[CHANGED_PLAY_MAX];
    unsigned n;
};

static void collect(const struct state *s, const struct record *member, enum index_kind kind,
                    struct slice name, uint64_t after_seq, struct found *found)
{
    struct related related;
    struct record r;

    related_open(&related, s, member->principal, member->player);
    related_seek(&related, kind, name);
    related.after_seq = after_seq;
    for (unsigned n = 0; name.len > 0 && n < CHANGED_PLAY_MAX / 2 - 1 && related_next(&related, &r);
         n++) {
        if ((r.type == COMMAND_BET || r.type == COMMAND_WIN || r.type == COMMAND_ADJUST) &&
            (related.rolled_by != 0 ? stake_is_void(s, related.rolled_by) : r.held)) {
            found->seqs[found->n++] = r.seq;
        }
    }
    related_close(&related);
}

static bool provider_has_reversed(const struct state *s, const struct record *win)
{
    struct related related;
    struct record r;
    bool found = false;

    related_open(&related, s, win->principal, win->player);
    related_seek(&related, INDEX_REFERENCE, win->id);
    while (!found && related_next(&related, &r)) {
        found = r.type == COMMAND_ROLLBACK && r.actor.len == 0;
    }
    related_close(&related);
    return found;
}

struct changed_play legacy_adopt_voids(struct state *s, const struct record *member,
                                       struct slice name, const struct entry_ref *named)
{
    struct changed_play play = {0};
    struct round round = {0};
    struct found found = {.n = 0};
    struct entry_ref e;

    if (name.len > 0 && TRY(state_round, s, member->principal, member->player, name, &round) &&
        round.has_changed_play) {
        TRY(changed_play_of_round, s, member, name, &play);
    }
    const uint64_t since = round.voided || round.leg.since == 0 ? 1 : round.leg.since;

    if (named == NULL || named->record.seq >= since) {
        collect(s, member, INDEX_ROUND, name, since - 1, &found);
    }
    if (named != NULL) {
        const bool has_bet = TRY(settlement_find_bet, s, named->ids, &named->record, &e);
        const struct record *bet = has_bet ? &e.record : &named->record;

        collect(s, member, INDEX_REFERENCE, bet->id, 0, &found);
        found.seqs[found.n++] = bet->seq;
        found.seqs[found.n++] = named->record.seq;
    }
    /* No other play has the seq of one of these entries, or of the round's void, as its id. */
    if (play.id == 0) {
        play.id = found.n > 0 ? found.seqs[found.n - 1] : round.voided ? round.closed_by : 0;
        play.has_result = round_leg_is_over(&round);
    }
    for (unsigned i = 0; i < found.n; i++) {
        TRY(state_record, s, found.seqs[i], &e.record);
        TRY(state_id_space, s, member->principal, member->player, &e.ids);
        TRY(state_transaction_of, s, &e.record, &e.transaction);
        e.transaction.provider_reversed =
            e.record.type == COMMAND_WIN && provider_has_reversed(s, &e.record);
        voids_add(s, &play, &e);
    }
    if (play.id != 0) {
        changed_play_put(s, &play);
        voids_mark_round(s, member, name, play.id);
    }
    return play;
}
