/* Lists voids from below level 11 in a changed play, when a later entry, a void or a release first
 * meets them; features/voids/voids.h has the contract.
 *
 * The play gets what is voided or held in the round's current play, or in all of a voided round,
 * those bets' wins in other rounds, and the named entry with its bet and that bet's wins. Those
 * levels left no mark for a voided win, so a provider's further win does not find it, unless the
 * provider rolls the voided win back. */
#include "statemachine/features/voids/voids.h"

#include "statemachine/rules/related.h"
#include "statemachine/rules/stake/stake.h"
#include "statemachine/state/settlement.h"

constexpr int SEARCHED_MAX = CHANGED_PLAY_MAX / 2 - 1; /* for each search */

struct found {
    uint64_t seqs[CHANGED_PLAY_MAX];
    unsigned n;
    bool has_void;
};

static void collect(const struct state *s, const struct record *member, enum index_kind kind,
                    struct slice name, uint64_t after_seq, struct found *found)
{
    struct related related;
    struct entry_ref e;
    const struct record *r = &e.record;

    related_open(&related, s, member->principal, member->player);
    related_seek(&related, kind, name);
    related.after_seq = after_seq;
    for (unsigned n = 0; name.len > 0 && n < SEARCHED_MAX && found->n < CHANGED_PLAY_MAX - 2 &&
                         related_next(&related, &e.record) && r->seq < s->level_11_seq;
         n++) {
        if ((r->type != COMMAND_BET && r->type != COMMAND_WIN && r->type != COMMAND_ADJUST) ||
            !TRY(state_transaction_of, s, r, &e.transaction) || e.transaction.in_changed_play) {
            continue;
        }
        const bool is_voided = related.rolled_by != 0 && stake_is_void(s, related.rolled_by);

        found->has_void |= is_voided;
        if (is_voided || entry_awaits_version(&e)) {
            found->seqs[found->n++] = r->seq;
        }
    }
    related_close(&related);
}

/* A win may name its bet under another round. One that is found twice joins once. */
static void collect_wins(const struct state *s, struct found *found)
{
    struct record r;

    for (unsigned i = 0, n = found->n; i < n; i++) {
        TRY(state_record, s, found->seqs[i], &r);
        if (r.type == COMMAND_BET) {
            collect(s, &r, INDEX_REFERENCE, r.id, 0, found);
        }
    }
}

bool legacy_provider_has_reversed(const struct state *s, const struct record *win)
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

void legacy_adopt_voids(struct state *s, struct changed_play *play, const struct record *member,
                        struct slice name, const struct entry_ref *named)
{
    struct round round = {0};
    struct found found = {.n = 0};
    struct entry_ref bet;
    const bool has_bet =
        named != NULL && TRY(settlement_find_bet, s, named->ids, &named->record, &bet);

    name = has_bet && bet.record.round.len > 0 ? bet.record.round : name;
    if (name.len > 0) {
        TRY(state_round, s, member->principal, member->player, name, &round);
    }
    const uint64_t since = round.voided || round.leg.since == 0 ? 1 : round.leg.since;
    const bool is_current =
        named == NULL || (has_bet ? bet.record.seq : named->record.seq) >= since;

    if (is_current) {
        collect(s, member, INDEX_ROUND, name, since - 1, &found);
        collect_wins(s, &found);
    }
    if (named != NULL) {
        const struct record *first = has_bet ? &bet.record : &named->record;

        collect(s, member, INDEX_REFERENCE, first->id, 0, &found);
        found.has_void |= named->transaction.rolled_by != 0 ||
                          named->transaction.hold_cause != HOLD_CAUSE_NONE ||
                          (has_bet && stake_of_bet(s, &bet) == HOLD_CAUSE_STAKE_VOIDED);
        found.seqs[found.n++] = first->seq;
        found.seqs[found.n++] = named->record.seq;
    }
    if (play->id == 0 && is_current && round.has_changed_play) {
        TRY(changed_play_of_round, s, member, name, play);
    }
    if (play->id == 0 && !found.has_void && !round.voided) {
        return;
    }
    /* No other play has the seq of one of these entries, or of the round's void, as its id. A close
     * is no result here, because it may be due to the void. */
    if (play->id == 0) {
        play->id = found.n > 0 ? found.seqs[found.n - 1] : round.closed_by;
        play->has_result = !is_current || round.leg.wins > 0;
    }
    for (unsigned i = 0; i < found.n; i++) {
        voids_add_earlier(s, play, found.seqs[i]);
    }
    changed_play_put(s, play);
    if (is_current) {
        voids_mark_round(s, member, name, play->id);
    }
}
