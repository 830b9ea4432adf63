/* The void of a round reverses everything that stands in the round, or nothing: its bets, wins,
 * settles and adjustments. From 100, a bet of 10, a win of 100, an adjustment of -60 and the void
 * leave 100. The shortfall policy sees only their net (netting.h).
 *
 * The void then closes the round, which takes no further bets. From level 10 its late wins are
 * held; below, they are rejected. */
#include <stdlib.h>

#include "statemachine/rules/netting.h"
#include "statemachine/rules/related.h"
#include "statemachine/rules/fees/request.h"
#include "statemachine/rules/rules_money.h"

constexpr int ROUND_RECORDS_MAX = 1000; /* bounds the time of one apply */

/* The transactions to void, by seq. */
struct round_records {
    uint64_t seqs[ROUND_RECORDS_MAX];
    size_t n;
};

static int compare_seqs(const void *a, const void *b)
{
    const uint64_t *x = a, *y = b;

    return (*x > *y) - (*x < *y);
}

/* A win belongs to the round of its bet, even if its record names no round or another one. */
static enum verdict list_wins_of_bets(const struct state *s, const struct command *c,
                                      struct round_records *list)
{
    enum verdict verdict = VERDICT_APPLIED;
    struct related related;
    struct record bet, win;

    related_open(&related, s, c->provider, c->player);
    for (size_t i = 0; i < list->n && verdict == VERDICT_APPLIED; i++) {
        TRY(state_record, s, list->seqs[i], &bet);
        if (bet.type != COMMAND_BET ||
            (bet.verdict != VERDICT_APPLIED && !hook_is_amended(s, entry_name_of(&bet)))) {
            continue;
        }
        related_seek(&related, INDEX_REFERENCE, bet.id);
        while (related_next(&related, &win)) {
            if (win.type != COMMAND_WIN || slice_equal(win.round, c->round) ||
                !slice_equal(win.currency, bet.currency)) {
                continue;
            }
            if (list->n == ROUND_RECORDS_MAX) {
                verdict = VERDICT_ROUND_TOO_LARGE;
                break;
            }
            list->seqs[list->n++] = win.seq;
        }
    }
    related_close(&related);
    qsort(list->seqs, list->n, sizeof *list->seqs, compare_seqs);
    return verdict;
}

/* Whether a merge is adopting a round void from level 2. Such a void must leave alone what it left
 * alone on its own shard, because staff may have corrected that by hand. */
static bool is_old_void(const struct state *s)
{
    return mode_adoption(s) != NULL && mode_adoption(s)->old;
}

static enum verdict list_round(const struct state *s, const struct command *c,
                               struct round_records *list)
{
    struct index_key start = index_key(INDEX_ROUND, c->round, c->player, 0);
    struct index_progress progress;
    struct slice key, value;
    struct record r;
    struct scan scan;
    size_t n_read = 0;

    list->n = 0;
    TRY(index_progress, s, &progress);
    if (!index_is_complete(&progress)) {
        return VERDICT_INDEXING;
    }
    scan_open_part(&scan, &s->layers, TABLE_INDEX, (struct slice){start.bytes, INDEX_NAMES_BYTES},
                   slice_of(NULL), ROUND_RECORDS_MAX + 1);
    exit_guard(s, &scan);
    while (exit_next(s, &scan, &key, &value) && n_read++ < ROUND_RECORDS_MAX) {
        TRY(state_record, s, index_position(key), &r);
        if (slice_equal(r.principal, c->provider) && slice_equal(r.player, c->player) &&
            slice_equal(r.round, c->round) && !(r.adopted && is_old_void(s))) {
            list->seqs[list->n++] = r.seq;
        }
    }
    exit_close(s, &scan);
    if (n_read > ROUND_RECORDS_MAX) {
        return VERDICT_ROUND_TOO_LARGE;
    }
    return is_legacy(s, LEGACY_UNLINKED_WINS) || is_old_void(s) ? VERDICT_APPLIED
                                                                : list_wins_of_bets(s, c, list);
}

static unsigned count_listed(const struct round_records *list, size_t n_sorted,
                             const struct request_seqs *entries)
{
    unsigned n = 0;

    for (const uint64_t *seq = entries->seqs; seq < entries->seqs + entries->n; seq++) {
        n += bsearch(seq, list->seqs, n_sorted, sizeof *seq, compare_seqs) != NULL;
    }
    return n;
}

/* An adjustment names no win. It goes with its request's wins above zero, or else with its bets
 * and wins, even if it names another round or none. Staff must decide if only some of those are in
 * the round, or if the provider has rolled a part of the request back. */
static enum verdict list_adjustments_of(const struct request_entries *request, size_t n_sorted,
                                        struct round_records *list)
{
    const struct request_seqs *adjustments = &request->adjustments;
    const struct request_seqs *owners =
        request->paying.n > 0 ? &request->paying : &request->standing;
    const unsigned n_owners = count_listed(list, n_sorted, owners);

    /* The adjustments of a request all name one round, and so do the wins beside them. */
    if (adjustments->n == 0 || count_listed(list, n_sorted, adjustments) > 0 || n_owners == 0) {
        return VERDICT_APPLIED;
    }
    if (n_owners < owners->n || request->has_rollback) {
        return VERDICT_FEE_UNCLEAR;
    }
    if (list->n + adjustments->n > ROUND_RECORDS_MAX) {
        return VERDICT_ROUND_TOO_LARGE;
    }
    memcpy(list->seqs + list->n, adjustments->seqs, adjustments->n * sizeof *list->seqs);
    list->n += adjustments->n;
    return VERDICT_APPLIED;
}

static enum verdict list_adjustments(const struct state *s, struct round_records *list)
{
    enum verdict verdict = VERDICT_APPLIED;
    struct request_entries request = {.last_seq = 0};
    struct entry_ref e;

    for (size_t i = 0, n = list->n; i < n && verdict == VERDICT_APPLIED; i++) {
        TRY(state_record, s, list->seqs[i], &e.record);
        if ((e.record.type == COMMAND_BET || e.record.type == COMMAND_WIN) &&
            e.record.verdict == VERDICT_APPLIED && e.record.seq > request.last_seq &&
            TRY(state_transaction_of, s, &e.record, &e.transaction)) {
            request_read(s, &e, &request);
            verdict = list_adjustments_of(&request, n, list);
        }
    }
    return verdict;
}

/* The voids of several entries, as one operation. */
struct voids {
    struct state *state;
    struct command step;
    struct step_options options;
    enum verdict verdict;
    bool had_settle;
    const uint64_t *seqs; /* the bets and wins are sorted */
    size_t n;
};

static void void_one(struct voids *v, const struct record *r)
{
    struct decision d = {.verdict = VERDICT_APPLIED};

    v->step.original = r->id;
    rules_void(v->state, &v->step, &d);
    if (d.verdict != VERDICT_INVALID_STATE && d.verdict != VERDICT_TOMBSTONE) {
        v->verdict = d.verdict;
    }
}

/* Voids the standing transactions of one type that debit one kind of account, until one is
 * rejected. Wins that followed a settle go newest first, so that each takes back what it added. */
static void void_all(struct voids *v, enum command_type type, enum account_kind debit)
{
    bool newest_first = type == COMMAND_WIN && v->had_settle;

    for (size_t i = 0; i < v->n && v->verdict == VERDICT_APPLIED; i++) {
        struct record r;

        TRY(state_record, v->state, v->seqs[newest_first ? v->n - 1 - i : i], &r);
        if ((r.type == COMMAND_SETTLE ? COMMAND_WIN : r.type) == type &&
            (type != COMMAND_ADJUST || r.debit.kind == debit)) {
            void_one(v, &r);
        }
    }
}

static void void_old_fees(struct voids *v)
{
    for (size_t i = 0; i < v->n && v->verdict == VERDICT_APPLIED; i++) {
        struct request_entries request;
        struct record fee;

        v->verdict = legacy_fees_of_entry(v->state, v->seqs, v->n, i, &request);
        for (unsigned k = 0; k < request.fees.n && v->verdict == VERDICT_APPLIED; k++) {
            TRY(state_record, v->state, request.fees.seqs[k], &fee);
            void_one(v, &fee);
        }
    }
}

/* Stakes and fees go back first, so that they help to cover the credits. */
static bool void_steps(void *context, struct netting *netting)
{
    struct voids *v = context;

    v->step.type = COMMAND_VOID;
    v->step.options = &v->options;
    v->options.netting = netting;
    void_all(v, COMMAND_BET, ACCOUNT_PLAYER);
    if (rules_track_voids(v->state)) {
        void_all(v, COMMAND_ADJUST, ACCOUNT_PLAYER);
        void_all(v, COMMAND_ADJUST, ACCOUNT_HOUSE);
    } else {
        void_old_fees(v);
    }
    void_all(v, COMMAND_WIN, ACCOUNT_PROVIDER);
    return v->verdict == VERDICT_APPLIED;
}

static enum verdict void_together(struct voids *v)
{
    struct draft draft;

    if (netting_decide(v->state, &draft, void_steps, v)) {
        draft_keep(v->state);
    } else {
        draft_drop(v->state, &draft);
    }
    return v->verdict;
}

enum verdict rules_void_entries(struct state *s, const struct command *c, uint64_t *seqs, size_t n)
{
    qsort(seqs, n, sizeof *seqs, compare_seqs);
    return void_together(&(struct voids){s, *c, .had_settle = true, .seqs = seqs, .n = n});
}

static enum verdict void_transactions(struct state *s, const struct command *c,
                                      const struct round *round, struct round_records *list)
{
    enum verdict verdict = list_round(s, c, list);

    if (verdict == VERDICT_APPLIED && rules_track_voids(s)) {
        verdict = list_adjustments(s, list);
    }
    return void_together(&(struct voids){s, *c, step_options_of(c), verdict,
                                         round->provisional.seq != 0, list->seqs, list->n});
}

void rules_round_void(struct state *s, const struct command *c, struct decision *d)
{
    struct round_records list;
    struct money m;

    if (!rules_round_begin(&m, s, c, d)) {
        return;
    }
    /* The guard has been checked above. The steps must not check it again, because each of them
     * changes the round. */
    struct command unguarded = *c;

    unguarded.if_seq = 0;
    enum verdict verdict = void_transactions(s, &unguarded, &m.round, &list);

    if (!verdict_is_recorded(verdict)) {
        d->verdict = verdict;
        return;
    }
    /* Begin again: the voids have changed the player. */
    if (!rules_round_begin(&m, s, &unguarded, d)) {
        EXIT_FAIL(s, "state machine: a round is gone after its voids");
    }
    money_book(&m, verdict, d);
    if (verdict == VERDICT_APPLIED) {
        rules_round_end(s, c);
        hook_round_voided(s, c, list.seqs, list.n);
    }
}
