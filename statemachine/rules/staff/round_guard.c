#include "statemachine/rules/staff/round_guard.h"

#include <sys/param.h>

#include "statemachine/state/related.h"
#include "statemachine/state/settlement.h"

enum { SEARCHED_MAX = 1000 }; /* records of a round; bounds the time of one apply */

struct guarded {
    struct slice provider, player, name;
    struct round round;
    uint64_t own_seq; /* of a voided transaction that has no round; else 0 */
};

/* 1, or 0 if there is no such round. */
static int find_round(const struct state *s, const struct command *c, struct guarded *g,
                      struct fault *fault)
{
    *g = (struct guarded){c->provider.len > 0 ? c->provider : c->principal, c->player, c->round,
                          .own_seq = 0};
    if (c->type == COMMAND_VOID) {
        struct entry_ref original;
        struct id_space ids;
        int rc = state_id_space(s, c->provider, c->player, &ids, fault) != 0
                     ? -1
                     : state_entry(s, ids, c->original, &original, fault);

        if (rc != 1) {
            return rc;
        }
        g->player = original.record.player;
        g->name = original.record.round;
        g->own_seq = original.record.seq;
    } else if (c->type != COMMAND_SETTLE && c->type != COMMAND_ROUND_VOID &&
               c->type != COMMAND_ROUND_CLOSE) {
        return 0;
    }
    return g->name.len == 0 ? 0 : state_round(s, g->provider, g->player, g->name, &g->round, fault);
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

/* 1, 0 or -1. */
static int has_changed(const struct state *s, const struct guarded *g, uint64_t seen_seq,
                       struct fault *fault)
{
    struct related related;
    struct record r;
    uint64_t seq;

    if (unindexed_change(&g->round) > seen_seq) {
        return 1;
    }
    open_round(&related, s, g);
    int rc = related_last_seq(&related, seen_seq, &seq, fault);

    if (rc == 0 && MAX(seq, unindexed_change(&g->round)) != seen_seq) {
        rc = 1; /* it is from another round, or from a ledger that a restore has cut short */
    } else if (rc == 0) {
        related_seek(&related, INDEX_ROUND, g->name);
        related.after_seq = seen_seq;
        rc = related_next(&related, &r, fault);
    }
    related_close(&related);
    return rc;
}

/* 1 also if the round is too long to tell; 0; or -1. */
static int has_paid_win(const struct state *s, const struct guarded *g, struct fault *fault)
{
    struct related related;
    struct record r;
    uint64_t early = 0; /* wins that overtook a bet need not name its round */
    unsigned n = 0;
    int rc;

    if (g->round.changed_by != 0) {
        return 1;
    }
    open_round(&related, s, g);
    do {
        rc = related_next(&related, &r, fault);
        if (rc == 1 && r.type == COMMAND_BET && settlement_early_wins(s, &r, &early, fault) != 0) {
            rc = -1;
        }
    } while (rc == 1 && ++n < SEARCHED_MAX && early == 0 &&
             (r.type != COMMAND_WIN || r.amount_minor == 0 || related.rolled_by != 0));
    related_close(&related);
    return rc;
}

int round_guard_check(const struct state *s, const struct command *c, enum verdict *verdict,
                      struct fault *fault)
{
    struct index_progress progress;
    struct guarded g;

    if (c->if_seq == 0 && c->type != COMMAND_SETTLE) {
        return 0;
    }
    if (index_progress(s, &progress, fault) != 0) {
        return -1;
    }
    if (!index_is_complete(&progress)) {
        *verdict = VERDICT_INDEXING;
        return 0;
    }
    int rc = find_round(s, c, &g, fault);

    if (rc == 0) {
        rc = c->if_seq != g.own_seq;
    } else if (rc == 1) {
        rc = c->if_seq != 0 ? has_changed(s, &g, c->if_seq, fault) : has_paid_win(s, &g, fault);
    }
    if (rc == 1) {
        *verdict = VERDICT_STALE;
    }
    return rc < 0 ? -1 : 0;
}

int round_guard_seq(const struct state *s, const struct command *c, uint64_t *seq,
                    struct fault *fault)
{
    struct related related;
    struct guarded g;
    int rc = find_round(s, c, &g, fault);

    *seq = rc == 0 ? g.own_seq : 0;
    if (rc != 1 || (c->type == COMMAND_SETTLE && (rc = has_paid_win(s, &g, fault)) != 0)) {
        return rc < 0 ? -1 : 0;
    }
    open_round(&related, s, &g);
    rc = related_last_seq(&related, UINT64_MAX, seq, fault);
    related_close(&related);
    *seq = MAX(*seq, unindexed_change(&g.round));
    return rc;
}
