/* Finds a provider's wins of a time on every shard; job.h has the contract.
 *
 * A selection is of what was booked, and not of what has become of it: a win that is voided by now
 * is still a row. The same request therefore has the same rows for ever, and is the same job.
 *
 * No index has a provider's wins, so every entry of the time is examined. Wins that were held have
 * a list, which spares that. */
#include "api/v1/bulk/job.h"

#include <inttypes.h>

#include "api/v1/listing.h"
#include "statemachine/types/shard/shard.h"

constexpr int SEARCHED_MAX = 2000000; /* entries of one shard */

/* ---- Lists ---- */

struct since {
    listing_visit_fn *visit;
    void *context;
    uint64_t from_ms;
    bool is_past;
};

static void visit_since(struct listing *l, const struct listed *listed)
{
    struct since *since = l->context;

    since->is_past |= listed->record->at_ms < since->from_ms;
    l->context = since->context;
    since->visit(l, listed);
    l->context = since;
}

int bulk_list_since(struct bulk *b, enum list_kind kind, uint64_t from_ms, listing_visit_fn *visit,
                    void *context)
{
    const unsigned shard = b->x->shard;
    struct since since = {visit, context, from_ms, false};
    struct listing l;
    int rc;

    listing_init(&l, b->x, kind);
    l.stays = true;
    l.context = &since;
    l.query.limit = LIST_STEP_ITEMS;
    do {
        bulk_turn_to(b, shard);
        rc = listing_run(&l, visit_since);
    } while (rc == 0 && l.cursor_len > 0 && !since.is_past);
    return rc;
}

/* ---- One shard ---- */

struct selection {
    struct bulk *bulk;
    const struct bulk_search *search;
    unsigned shard;
    struct bytes seqs; /* u64 each: the entries to examine */
};

static int add_found(struct bulk *b, struct cursor found)
{
    int rc = 0;

    b->wins_without_game += cursor_u32(&found);
    while (found.left > 0 && rc == 0) {
        const struct bulk_row win = bulk_row_take(&found);

        if (found.failed) {
            return problem_set(&b->x->problem, PROBLEM_INTERNAL, "A shard's answer is malformed.");
        }
        rc = bulk_add(b,
                      bulk_moves_money(b->job.order.operation)
                          ? win
                          : (struct bulk_row){.player = win.player},
                      0);
    }
    return rc;
}

/* Examines s->seqs, and clears them. */
static int examine(struct selection *s)
{
    const size_t page_bytes = BULK_SEARCH_SEQS * sizeof(uint64_t);
    struct bytes payload = {0};
    int rc = 0;

    for (size_t at = 0; at < s->seqs.len && rc == 0; at += page_bytes) {
        const size_t left = s->seqs.len - at;
        struct ticket *held;
        struct answer a;

        bytes_clear(&payload);
        bulk_search_append(&payload, s->search);
        bytes_append(&payload, s->seqs.base + at, left < page_bytes ? left : page_bytes);
        const struct query q = {QUERY_BULK_WINS, .payload = slice_of_bytes(&payload)};

        bulk_turn_to(s->bulk, s->shard);
        rc = reads_ask(s->bulk->x, TICKET_QUERY, &q, &held, &a);
        if (rc == 0) {
            rc = add_found(s->bulk, cursor_of(a.payload.base, a.payload.len));
            ticket_release(held);
        }
    }
    bytes_release(&payload);
    bytes_clear(&s->seqs);
    return rc;
}

static void note_held(struct listing *l, const struct listed *listed)
{
    struct selection *s = l->context;
    const struct record *r = listed->record;

    if (slice_equal(r->principal, s->search->provider) && r->at_ms < s->search->to_ms) {
        bytes_append_u64(&s->seqs, r->seq);
    }
}

static int search_held(struct selection *s)
{
    return bulk_list_since(s->bulk, LIST_HELD_WINS, s->search->from_ms, note_held, s) != 0
               ? -1
               : examine(s);
}

static int last_seq_before(struct exchange *x, uint64_t at_ms, uint64_t *seq)
{
    struct ticket *held;
    struct answer a;

    if (reads_ask(x, TICKET_QUERY, &(struct query){QUERY_HEAD, .seq = at_ms}, &held, &a) != 0) {
        return -1;
    }
    *seq = a.seq;
    ticket_release(held);
    return 0;
}

static int search_ledger(struct selection *s)
{
    struct exchange *x = s->bulk->x;
    uint64_t before, last;
    int rc = 0;

    if (last_seq_before(x, s->search->from_ms, &before) != 0 ||
        last_seq_before(x, s->search->to_ms, &last) != 0) {
        return -1;
    }
    if (last > before + SEARCHED_MAX) {
        return problem_set(&x->problem, PROBLEM_TOO_LARGE,
                           "select: a shard has %" PRIu64 " entries in this time, and at most %d "
                           "are searched. Shorten the time, or send the wins as a file.",
                           last - before, SEARCHED_MAX);
    }
    for (uint64_t seq = before + 1; seq <= last && rc == 0; seq++) {
        bytes_append_u64(&s->seqs, seq);
        if (seq == last || (seq - before) % BULK_SEARCH_SEQS == 0) {
            rc = examine(s);
        }
    }
    return rc;
}

int bulk_select(struct bulk *b, const struct bulk_search *search, bool held)
{
    struct selection s = {.bulk = b, .search = search};
    int rc = routing_cover_all(b->x, TICKET_QUERY);

    for (s.shard = SHARD_HOME; s.shard <= routing_shard_count(b->x) && rc == 0; s.shard++) {
        bulk_turn_to(b, s.shard);
        rc = held ? search_held(&s) : search_ledger(&s);
    }
    bytes_release(&s.seqs);
    return rc;
}
