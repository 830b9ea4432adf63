/* Finds the wins whose void a restore may have lost together with a decision.
 *
 * Suppose that a job voided a win of 400, the provider sent 5 in that round, and staff took the
 * provider's version. If a restore loses all three, the resent 5 are an ordinary win. The repeated
 * void would then take the 400 again, and no exception would ask for a version.
 *
 * The restored ledger cannot know of that decision. But staff decide only a play with which its
 * provider has gone on, and the provider resends those entries before the shard opens. So each
 * resent entry leaves a trace under the names of its play, which a row reads by point lookups. */
#include "statemachine/features/bulk/private.h"

#include <sys/param.h>

#include "statemachine/rules/fees/request.h"
#include "statemachine/state/settlement.h"

struct trace {
    uint64_t first_seq, last_seq; /* of the wins, adjustments and rollbacks; 0 if there is none */
    bool has_bet_or_close;
};

/* `kind` tells a round from the id that an entry names. */
static struct bulk_key trace_key(const struct record *entry, const char *kind, struct slice name)
{
    const struct slice texts[] = {slice_of("resent"), slice_of(kind), entry->principal,
                                  entry->player, name};

    return bulk_key(texts, sizeof texts / sizeof *texts);
}

static struct trace read_trace(const struct state *s, const struct bulk_key *key)
{
    struct cursor in = cursor_over(bulk_row_value(s, key));
    struct trace trace = {.first_seq = cursor_u64(&in)};

    trace.last_seq = cursor_u64(&in);
    trace.has_bet_or_close = cursor_u8(&in) != 0;
    return trace;
}

/* ---- Writing ---- */

static void add_seq(struct trace *trace, uint64_t seq)
{
    if (seq != 0) {
        trace->first_seq = trace->first_seq != 0 ? MIN(trace->first_seq, seq) : seq;
        trace->last_seq = MAX(trace->last_seq, seq);
    }
}

static void add_to_trace(struct state *s, const struct record *e, const char *kind,
                         struct slice name)
{
    if (name.len == 0) {
        return;
    }
    const struct bulk_key key = trace_key(e, kind, name);
    struct trace trace = read_trace(s, &key);
    uint8_t value[2 * sizeof(uint64_t) + 1];

    if (e->type == COMMAND_BET || e->type == COMMAND_ROUND_CLOSE) {
        /* A win that has overtaken its bet could not know this round. */
        const struct bulk_key of_id = trace_key(e, "id", e->id);
        const struct trace early = read_trace(s, &of_id);

        add_seq(&trace, early.first_seq);
        add_seq(&trace, early.last_seq);
        trace.has_bet_or_close = true;
    } else {
        add_seq(&trace, e->seq);
    }
    store_le64(value, trace.first_seq);
    store_le64(value + sizeof(uint64_t), trace.last_seq);
    value[2 * sizeof(uint64_t)] = trace.has_bet_or_close;
    layers_put(&s->layers, TABLE_BULK_ROW, slice_of_bulk_key(&key),
               (struct slice){(const char *)value, sizeof value});
}

static bool is_providers_entry(const struct record *e)
{
    return e->verdict == VERDICT_APPLIED && e->actor.len == 0 &&
           (e->type == COMMAND_BET || e->type == COMMAND_WIN || e->type == COMMAND_ADJUST ||
            e->type == COMMAND_ROLLBACK || e->type == COMMAND_ROUND_CLOSE);
}

/* A win may name a bet of another round, whose play it then joins. */
static struct slice find_round_of_bet(const struct state *s, const struct record *e)
{
    struct entry_ref bet;
    struct id_space ids;

    TRY(state_id_space, s, e->principal, e->player, &ids);
    return TRY(settlement_find_bet, s, ids, e, &bet) ? bet.record.round : e->round;
}

void bulk_trace_resent(struct state *s, uint64_t after_seq)
{
    struct record e;

    for (uint64_t seq = after_seq + 1; seq <= s->seq && s->level >= FEATURE_LEVEL_11; seq++) {
        TRY(state_record, s, seq, &e);
        if (is_providers_entry(&e)) {
            add_to_trace(s, &e, "round", e.round);
            add_to_trace(s, &e, "round", find_round_of_bet(s, &e));
            add_to_trace(s, &e, "id", e.type == COMMAND_ROLLBACK ? e.original : e.bet);
        }
    }
}

/* ---- Reading ---- */

static bool has_seq(const struct request_seqs *list, uint64_t seq)
{
    for (unsigned i = 0; i < list->n; i++) {
        if (list->seqs[i] == seq) {
            return true;
        }
    }
    return false;
}

static bool is_of_other_request(const struct request_entries *request, uint64_t seq)
{
    return seq != 0 && !has_seq(&request->wins, seq) && !has_seq(&request->adjustments, seq) &&
           !has_seq(&request->voided, seq);
}

/* Whether the win is the result of a bet in its own round. A later bet then begins another play,
 * and a close is no news. */
static bool ends_play(const struct state *s, const struct record *win, struct slice round_of_bet)
{
    struct round round;

    return win_settles(win) && win->round.len > 0 && slice_equal(win->round, round_of_bet) &&
           TRY(state_round, s, win->principal, win->player, win->round, &round) &&
           round.leg.first_bet != 0 && round.leg.first_bet < win->seq;
}

bool bulk_play_was_resent(const struct state *s, const struct entry_ref *win)
{
    const struct record *r = &win->record;
    struct request_entries request;

    if (!state_precedes_opening(s, r->seq)) {
        return false;
    }
    const struct slice round_of_bet = find_round_of_bet(s, r);
    const struct bulk_key keys[] = {trace_key(r, "round", r->round),
                                    trace_key(r, "round", round_of_bet), trace_key(r, "id", r->bet),
                                    trace_key(r, "id", r->id)};

    request_read(s, win, &request);
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        const struct trace trace = read_trace(s, &keys[i]);

        if (is_of_other_request(&request, trace.first_seq) ||
            is_of_other_request(&request, trace.last_seq) ||
            (trace.has_bet_or_close && !ends_play(s, r, round_of_bet))) {
            return true;
        }
    }
    return false;
}
