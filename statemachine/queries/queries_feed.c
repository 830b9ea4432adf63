/* Answers QUERY_FEED (types/feed.h). */
#include "statemachine/machine_private.h"
#include "statemachine/types/dialect/unallocated_entry.h"
#include "statemachine/types/feed.h"

/* Reads the transaction that `r` refers to as `id`. Returns 1, 0 if none preceded r, or -1. */
static int find_earlier(const struct state *s, const struct record *r, struct slice id,
                        struct record *found, struct fault *fault)
{
    struct transaction transaction;
    struct id_space ids;

    if (state_id_space(s, r->principal, r->player, &ids, fault) != 0) {
        return -1;
    }
    int rc = state_transaction(s, ids, id, &transaction, fault);

    if (rc != 1 || transaction.seq == 0 || transaction.seq >= r->seq) {
        return rc < 0 ? -1 : 0;
    }
    return state_record(s, transaction.seq, found, fault) == 0 ? 1 : -1;
}

/* The id of the transaction that a record reverses, ends or releases; or empty. */
static struct slice acts_on(const struct record *r)
{
    bool follows = r->type == COMMAND_ROLLBACK || r->type == COMMAND_REVERSAL ||
                   r->type == COMMAND_WITHDRAW_CONFIRM || r->type == COMMAND_WITHDRAW_CANCEL ||
                   r->type == COMMAND_WIN_RELEASE;

    if (r->type == COMMAND_UNALLOCATED) {
        return unallocated_entry_of(r).reversed;
    }
    return follows && r->verdict == VERDICT_APPLIED ? r->original : slice_of("");
}

static enum command_type type_of_subject(const struct record *r)
{
    if (r->type != COMMAND_UNALLOCATED) {
        return r->type;
    }
    enum command_type type = unallocated_entry_of(r).acts_as;

    return type == COMMAND_REVERSAL ? r->type : type; /* what it reverses is unknown */
}

/* Returns `r`, or `storage` filled with its subject, or NULL on error. A rollback of a rollback
 * takes two steps. */
static const struct record *find_subject(const struct state *s, const struct record *r,
                                         struct record *storage, struct fault *fault)
{
    for (struct slice id = acts_on(r); id.len > 0; id = acts_on(r)) {
        struct record original;
        int rc = find_earlier(s, r, id, &original, fault);

        if (rc != 1) {
            return rc < 0 ? NULL : r;
        }
        *storage = original;
        r = storage;
    }
    return r;
}

/* A round dated after one of its records was opened before the preceding clock reset. */
static uint64_t effective_opening_ms(const struct state *s, const struct record *r,
                                     uint64_t opened_ms)
{
    uint64_t seq = r->seq;

    for (unsigned i = 0; opened_ms > r->at_ms && i < s->n_resets && s->resets[i].seq < r->seq;
         i++) {
        seq = s->resets[i].seq;
    }
    return state_effective_ms(s, seq, opened_ms);
}

static int describe_round(const struct state *s, const struct record *r,
                          struct feed_context *context, struct fault *fault)
{
    struct record bet;
    struct round round;
    int rc = 0;

    if ((r->round.len == 0 || r->game.len == 0) && r->bet.len > 0 &&
        (rc = find_earlier(s, r, r->bet, &bet, fault)) == 1 && slice_equal(bet.player, r->player)) {
        context->round = r->round.len > 0 ? r->round : bet.round;
        context->game = r->game.len > 0 ? r->game : bet.game;
    }
    if (rc >= 0 && context->round.len > 0 && verdict_is_success(r->verdict) &&
        (rc = state_round(s, record_provider(r), r->player, context->round, &round, fault)) == 1) {
        context->round_opened_ms = effective_opening_ms(s, r, round.opened_at_ms);
        context->round_closed = round.closed_by != 0;
    }
    return rc < 0 ? -1 : 0;
}

static int describe_hold(const struct state *s, const struct record *r,
                         struct feed_context *context, struct fault *fault)
{
    struct id_space ids;
    struct hold hold;

    if (r->type != COMMAND_WITHDRAW || r->verdict != VERDICT_APPLIED) {
        return 0;
    }
    int rc = state_id_space(s, r->principal, r->player, &ids, fault);

    if (rc == 0 && (rc = state_hold(s, ids, r->id, &hold, fault)) == 1) {
        context->hold_expires_ms = hold.expires_at_ms;
    }
    return rc < 0 ? -1 : 0;
}

static int read_entry(const struct state *s, uint64_t seq, struct feed_entry *entry,
                      struct fault *fault)
{
    int rc = state_sealed(s, seq, &entry->sealed, fault);

    if (rc == 0) {
        return fault_set(fault, "state: ledger record %llu is missing", (unsigned long long)seq);
    }
    if (rc < 0 ||
        record_unseal_stored(entry->sealed.base, entry->sealed.len, &entry->record, fault) != 0) {
        return -1;
    }
    struct record storage;
    const struct record *subject = find_subject(s, &entry->record, &storage, fault);

    if (subject == NULL) {
        return -1;
    }
    entry->context = (struct feed_context){
        .effective_ms = state_effective_ms(s, seq, entry->record.at_ms),
        .subject_seq = subject->seq,
        .subject_type = type_of_subject(subject),
        .subject_kind = subject->win_kind,
        .game = subject->game,
        .round = subject->round,
    };
    if (describe_round(s, subject, &entry->context, fault) != 0) {
        return -1;
    }
    return describe_hold(s, subject, &entry->context, fault);
}

int machine_feed(const struct machine *m, const struct feed_scan *scan, struct fault *fault)
{
    for (uint64_t seq = scan->seq; seq > 0 && seq <= m->state.seq && seq - scan->seq < scan->limit;
         seq++) {
        struct feed_entry entry;

        if (read_entry(&m->state, seq, &entry, fault) != 0) {
            return -1;
        }
        if (!scan->visit(scan->context, &entry)) {
            break;
        }
    }
    return 0;
}

uint64_t machine_clock_epoch(const struct machine *m)
{
    return m->state.n_resets == 0 ? 0 : m->state.resets[m->state.n_resets - 1].to_ms;
}

int query_feed(struct machine *m, const struct query *q, struct answer *a, struct fault *fault)
{
    if (machine_feed(m, &(struct feed_scan){q->seq, q->limit, feed_append, &m->records}, fault) !=
        0) {
        return -1;
    }
    a->payload = (struct slice){(const char *)m->records.base, m->records.len};
    return 0;
}
