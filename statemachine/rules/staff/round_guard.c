/* Checks `if_seq`, so that staff act on a round only while it is as they saw it.
 *
 * The check is part of the command, so no win can arrive between the check and the booking. Where
 * the guard cannot tell, it does not let the command pass. It gives VERDICT_INDEXING while the
 * index is incomplete. A search for a paid win or a reversal gives up after 1,000 applied records
 * of the round, so that a long round does not stall apply, and the command is then stale. */
#include "statemachine/rules/staff/round_guard.h"

#include <sys/param.h>

#include "statemachine/legacy/legacy.h"
#include "statemachine/rules/related.h"
#include "statemachine/state/settlement.h"

constexpr int SEARCHED_MAX = 1000; /* records of a round; bounds the time of one apply */

struct guarded {
    struct slice provider, player, name;
    struct round round;
    uint64_t own_seq; /* of a transaction without a round, or of its last return; else 0 */
    bool voids_win;   /* or a settle */
};

/* False if there is no such round. */
static bool find_round(const struct state *s, const struct command *c, struct guarded *g)
{
    *g = (struct guarded){c->provider.len > 0 ? c->provider : c->principal, c->player, c->round,
                          .own_seq = 0};
    if (c->type == COMMAND_VOID || c->missing_win) {
        struct entry_ref original;
        struct id_space ids;

        TRY(state_id_space, s, c->provider, c->player, &ids);
        if (!TRY(state_entry, s, ids, c->original, &original)) {
            return false;
        }
        g->player = original.record.player;
        g->name = original.record.round;
        g->own_seq = is_legacy(s, LEGACY_GUESSES_STAKES)
                         ? original.record.seq
                         : MAX(original.record.seq, original.transaction.reinstated_by);
        g->voids_win =
            original.record.type == COMMAND_WIN || original.record.type == COMMAND_SETTLE;
    } else if (c->type != COMMAND_SETTLE && c->type != COMMAND_SETTLE_FINAL &&
               c->type != COMMAND_ROUND_VOID && c->type != COMMAND_ROUND_CLOSE) {
        return false;
    }
    return g->name.len > 0 && TRY(state_round, s, g->provider, g->player, g->name, &g->round);
}

/* The last change that the round's index may lack. */
static uint64_t unindexed_change(const struct round *round)
{
    return MAX(round->closed_by, round->changed_by);
}

static void open_round(struct related *related, const struct state *s, const struct guarded *g)
{
    related_open(related, s, g->provider, g->player);
    related_seek(related, INDEX_ROUND, g->name);
}

static bool has_changed(const struct state *s, const struct guarded *g, uint64_t seen_seq)
{
    struct related related;
    struct record r;

    if (unindexed_change(&g->round) > seen_seq) {
        return true;
    }
    open_round(&related, s, g);
    uint64_t seq = related_last_seq(&related, seen_seq);
    /* The given seq must be one of this round. It could be from another round, or from a ledger
     * that a restore has since cut short. */
    bool changed = MAX(seq, unindexed_change(&g->round)) != seen_seq;

    if (!changed) {
        related_seek(&related, INDEX_ROUND, g->name);
        related.after_seq = seen_seq;
        changed = related_next(&related, &r);
    }
    related_close(&related);
    return changed;
}

/* Whether a rollback, void, settle or its final mark has followed; true also if the round is too
 * long to tell. */
static bool has_more_than_play(const struct state *s, const struct guarded *g, uint64_t seen_seq)
{
    struct related related;
    struct record r;
    bool found = false;

    open_round(&related, s, g);
    related.after_seq = seen_seq;
    for (unsigned n = 1; !found && related_next(&related, &r); n++) {
        found = n == SEARCHED_MAX || r.type == COMMAND_ROLLBACK || r.type == COMMAND_SETTLE ||
                r.type == COMMAND_SETTLE_FINAL;
    }
    related_close(&related);
    return found;
}

/* Whether a win has been paid for the round. It is also true if the round is too long to tell. */
static bool has_paid_win(const struct state *s, const struct guarded *g)
{
    struct related related;
    struct record r;
    uint64_t early = 0; /* wins that overtook a bet need not name its round */
    bool paid = false;

    if (g->round.changed_by != 0) {
        return true;
    }
    open_round(&related, s, g);
    for (unsigned n = 1; !paid && related_next(&related, &r); n++) {
        if (r.type == COMMAND_BET) {
            TRY(settlement_early_wins, s, &r, &early);
        }
        paid = n == SEARCHED_MAX || early != 0 ||
               (r.type == COMMAND_WIN && r.amount_minor != 0 && related.rolled_by == 0);
    }
    related_close(&related);
    return paid;
}

void round_guard_check(const struct state *s, const struct command *c, enum verdict *verdict)
{
    struct index_progress progress;
    struct guarded g;
    bool stale;

    if (c->if_seq == 0 && c->type != COMMAND_SETTLE) {
        return;
    }
    TRY(index_progress, s, &progress);
    if (!index_is_complete(&progress)) {
        *verdict = VERDICT_INDEXING;
        return;
    }
    if (!find_round(s, c, &g)) {
        stale = c->if_seq != g.own_seq;
    } else if (g.voids_win && s->approved != NULL && !is_legacy(s, LEGACY_STALE_BY_PLAY)) {
        stale = has_more_than_play(s, &g, c->if_seq);
    } else {
        stale = c->if_seq != 0 ? has_changed(s, &g, c->if_seq) : has_paid_win(s, &g);
    }
    if (stale) {
        *verdict = VERDICT_STALE;
    }
}

void round_guard_seq(const struct state *s, const struct command *c, uint64_t *seq)
{
    struct related related;
    struct guarded g;

    if (!find_round(s, c, &g)) {
        *seq = g.own_seq;
    } else if (c->type == COMMAND_SETTLE && has_paid_win(s, &g)) {
        *seq = 0;
    } else {
        open_round(&related, s, &g);
        *seq = related_last_seq(&related, UINT64_MAX);
        related_close(&related);
        *seq = MAX(*seq, unindexed_change(&g.round));
    }
}
