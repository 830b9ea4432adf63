/* Finds a period's payments in the ledgers of all shards; payment_search.h has the contract.
 *
 * Each shard's ledger is read backwards in windows, and the windows are merged by time. A shard
 * extends a window by its index where it can (payment_scan.h). A window always yields its oldest
 * record, so a shard without payments still tells how far back it has been read.
 *
 * The first page fixes the range of seqs in each shard. A restore can give those seqs to other
 * records, and a reset of the clock can move records out of the period. So the cursor carries a
 * fingerprint of the ranges and of their newest records' hashes, which every page computes again.
 */
#include "api/v1/lookups/payment_search.h"

#include <assert.h>
#include <sodium.h>
#include <sys/param.h>

#include "api/backend/reports.h"
#include "api/request/shard_choice.h"
#include "api/throttle/turns.h"
#include "statemachine/types/dialect/unallocated_entry.h"
#include "statemachine/types/payment_scan.h"
#include "statemachine/types/shard/merge.h"
#include "statemachine/types/staff/effects.h"

static int ask(struct exchange *x, unsigned shard, enum ticket_kind kind, const struct query *q,
               struct ticket **held, struct answer *a)
{
    x->shard = shard;
    return reads_ask(x, kind, q, held, a);
}

static int read_seq_before(struct exchange *x, unsigned shard, int64_t time_ms, uint64_t *seq)
{
    /* Lower values are no times, but other questions. */
    const struct query q = {QUERY_HEAD, .seq = (uint64_t)MAX(time_ms, HEAD_IF_OPEN + 1)};
    struct ticket *held;
    struct answer a;

    if (ask(x, shard, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    *seq = a.seq;
    ticket_release(held);
    return 0;
}

/* Appends nothing if the shard has no such record. */
static int append_hash(struct exchange *x, unsigned shard, uint64_t seq, struct bytes *out)
{
    const struct query q = {QUERY_LEDGER, .seq = seq, .limit = 1};
    struct ticket *held;
    struct fault fault;
    struct answer a;
    struct record r;

    if (seq == 0) {
        return 0;
    }
    if (ask(x, shard, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    int found = answer_next_record(&a, &r, &fault);

    if (found == 1) {
        bytes_append(out, r.hash, HASH_BYTES);
    }
    ticket_release(held);
    return found >= 0 ? 0 : problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
}

static int take_fingerprint(const struct payment_search *s, uint64_t *fingerprint)
{
    uint8_t digest[crypto_generichash_BYTES];
    struct bytes facts = {0};
    int rc = 0;

    bytes_append_u64(&facts, (uint64_t)s->filter->from_ms);
    bytes_append_u64(&facts, (uint64_t)s->filter->end_ms);
    for (unsigned shard = SHARD_HOME; rc == 0 && shard <= s->cursor.n_shards; shard++) {
        const uint64_t top = s->cursor.shards[shard].top;

        /* If the period begins in the future, new records raise the floor beyond the top. */
        bytes_append_u64(&facts, MIN(s->lanes[shard].floor, top));
        bytes_append_u64(&facts, top);
        rc = append_hash(s->x, shard, top, &facts);
    }
    crypto_generichash(digest, sizeof digest, facts.base, facts.len, NULL, 0);
    *fingerprint = load_le64(digest);
    bytes_release(&facts);
    return rc;
}

static int refuse_cursor(struct exchange *x)
{
    return problem_set(&x->problem, PROBLEM_HISTORY_CHANGED,
                       "after: since the first page, a shard was restored, ledger time was reset, "
                       "or from, to or tz has changed. Read the list again from its start.");
}

int payment_search_begin(struct payment_search *s, struct exchange *x,
                         const struct payment_filter *filter, const struct payment_cursor *after)
{
    *s = (struct payment_search){.x = x, .filter = filter};
    if (routing_cover_all(x, TICKET_QUERY) != 0) {
        return -1;
    }
    /* A shard that has joined since the first page is left out, like any other news. */
    s->cursor =
        after != NULL ? *after : (struct payment_cursor){.n_shards = routing_shard_count(x)};
    if (s->cursor.n_shards > routing_shard_count(x)) {
        return refuse_cursor(x);
    }
    for (unsigned shard = SHARD_HOME; shard <= s->cursor.n_shards; shard++) {
        struct payment_position *p = &s->cursor.shards[shard];

        if (after == NULL) {
            if (read_seq_before(x, shard, filter->end_ms, &p->top) != 0) {
                return -1;
            }
            p->next = p->top;
        }
        if (read_seq_before(x, shard, filter->from_ms, &s->lanes[shard].floor) != 0) {
            return -1;
        }
    }
    if (take_fingerprint(s, &s->cursor.fingerprint) != 0) {
        return -1;
    }
    return after == NULL || after->fingerprint == s->cursor.fingerprint ? 0 : refuse_cursor(x);
}

static uint64_t records_left(const struct payment_search *s, unsigned shard)
{
    const uint64_t next = s->cursor.shards[shard].next;

    return next - MIN(s->lanes[shard].floor, next);
}

bool payment_search_is_done(const struct payment_search *s)
{
    for (unsigned shard = SHARD_HOME; shard <= s->cursor.n_shards; shard++) {
        if (records_left(s, shard) > 0) {
            return false;
        }
    }
    return true;
}

static enum command_type type_of(const struct record *r)
{
    return r->type == COMMAND_UNALLOCATED ? unallocated_entry_of(r).acts_as : r->type;
}

/* Whatever moves a gateway's account is listed, so that the sums equal the payments report's. Of
 * the rest, a correction is no payment, an imported payment moved its money in another wallet, and
 * an adopted one in another shard. */
static bool is_listed(const struct record *r)
{
    return type_is_payment(r->type) &&
           (record_credit_to(r, ACCOUNT_GATEWAY, NULL) != 0 ||
            (r->type != COMMAND_CORRECTION && !r->imported && !r->adopted));
}

static bool matches(const struct payment_filter *f, const struct record *r)
{
    return is_listed(r) && f->types[type_of(r)] &&
           (r->verdict == VERDICT_APPLIED ? f->applied : f->rejected) &&
           (f->gateway[0] == '\0' || slice_is(r->gateway, f->gateway)) &&
           (f->currency[0] == '\0' || slice_is(r->currency, f->currency)) &&
           amount_range_has(&f->amounts, r);
}

/* A merge's correction names the type that it offsets in its category. */
static enum command_type offset_type(const struct record *r)
{
    const size_t skipped = MIN(strlen(MERGE_OFFSET_PREFIX), r->category.len);
    const struct slice name = {r->category.base + skipped, r->category.len - skipped};
    enum command_type type;

    return r->type == COMMAND_CORRECTION && command_type_parse(name, &type) == 0 ? type : 0;
}

static void add_row(struct payment_lane *lane, unsigned shard, const struct record *r, bool match)
{
    const struct payment_row row = {
        .matches = match,
        .shard = shard,
        .seq = r->seq,
        .at_ms = r->at_ms,
        .type = type_of(r),
        .undoes = offset_type(r),
        .verdict = r->verdict,
        .scale = r->scale,
        .requested_minor = r->requested_minor,
        .paid_out_minor = record_credit_to(r, ACCOUNT_GATEWAY, NULL),
        .id = r->id,
        .original = r->original,
        .player = r->player,
        .gateway = r->gateway,
        .currency = r->currency,
        .principal = r->actor.len > 0 ? r->actor : r->principal,
        .owner = r->principal,
        .reversed = r->type == COMMAND_UNALLOCATED ? unallocated_entry_of(r).reversed : r->original,
    };

    bytes_append(&lane->rows, &row, sizeof row);
}

static void drop_window(struct payment_lane *lane)
{
    if (lane->window != NULL) {
        ticket_release(lane->window);
    }
    lane->window = NULL;
}

/* Bets wait while a main loop reads a window, so all of a node's searches ask for one at a time. */
static int ask_in_turn(struct payment_search *s, unsigned shard, enum ticket_kind kind,
                       const struct query *q, struct answer *a)
{
    struct exchange *x = s->x;
    struct ticket *held;

    if (turns_take(x->api->scans, x->timeout_ms) != 0) {
        return problem_set(&x->problem, PROBLEM_OVERLOADED,
                           "Too many lists of payments are being read on this node.");
    }
    int rc = ask(x, shard, kind, q, &held, a);

    turns_end(x->api->scans);
    if (rc == 0) {
        drop_window(&s->lanes[shard]);
        s->lanes[shard].window = held;
    }
    return rc;
}

/* An `unallocated` record can act as one of three other types: see type_of. */
static struct payment_scan scan_of(const struct payment_search *s, unsigned shard)
{
    const bool *types = s->filter->types;
    struct payment_scan scan = {.oldest_seq = s->lanes[shard].floor + 1};

    memcpy(scan.types, types, sizeof scan.types);
    scan.types[COMMAND_UNALLOCATED] |=
        types[COMMAND_REFUND] || types[COMMAND_CHARGEBACK] || types[COMMAND_REVERSAL];
    return scan;
}

static int read_window(struct payment_search *s, unsigned shard)
{
    const uint32_t n = (uint32_t)MIN(records_left(s, shard), QUERY_RECORDS_MAX);
    const struct payment_scan scan = scan_of(s, shard);
    char text[PAYMENT_SCAN_TEXT_MAX + 1];
    const struct query q = {QUERY_LEDGER, .id = payment_scan_format(&scan, text),
                            .name = slice_of(LEDGER_PAYMENTS),
                            .seq = s->cursor.shards[shard].next - n + 1, .limit = n};
    struct payment_lane *lane = &s->lanes[shard];
    struct fault fault;
    struct answer a = {0};
    struct record r;
    int more;

    /* Records never change, so a stale answer will do if its node has a record beyond the window.
     */
    if (ask_in_turn(s, shard, TICKET_STALE_QUERY, &q, &a) != 0 ||
        (a.next == 0 && ask_in_turn(s, shard, TICKET_QUERY, &q, &a) != 0)) {
        return -1;
    }
    s->n_windows++;
    while ((more = answer_next_record(&a, &r, &fault)) == 1) {
        const bool match = matches(s->filter, &r);

        if (match || lane->rows.len == 0) {
            add_row(lane, shard, &r, match);
        }
    }
    if (more < 0) {
        return problem_set(&s->x->problem, PROBLEM_INTERNAL, "%s", fault.text);
    }
    return lane->rows.len > 0 ? 0 : refuse_cursor(s->x);
}

static const struct payment_row *newest_row(const struct payment_lane *lane)
{
    return (const struct payment_row *)(const void *)(lane->rows.base + lane->rows.len) - 1;
}

/* Sets row->undoes if this shard has the refund or chargeback that the row reverses. */
static int find_reversed_in(struct exchange *x, unsigned shard, struct payment_row *row)
{
    const struct query q = {QUERY_TRANSACTION, .principal = row->owner, .id = row->reversed,
                            .player = row->player};
    struct ticket *held;
    struct fault fault;
    struct answer a;
    struct record r;

    if (ask(x, shard, TICKET_QUERY, &q, &held, &a) != 0) {
        if (x->problem.status >= 500 || x->problem.status == 429) {
            return -1;
        }
        x->problem = (struct problem){0};
        return 0;
    }
    const int found = answer_next_record(&a, &r, &fault);

    if (found == 1 && (type_of(&r) == COMMAND_REFUND || type_of(&r) == COMMAND_CHARGEBACK)) {
        row->undoes = type_of(&r);
    }
    ticket_release(held);
    return found >= 0 ? 0 : problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
}

/* A reversal's record does not say what it reverses. A player's payment stays on one shard, but an
 * unallocated payment may have moved since its refund or chargeback. */
static int find_reversed(const struct payment_search *s, struct payment_row *row)
{
    for (unsigned shard = SHARD_HOME; row->undoes == 0 && shard <= s->cursor.n_shards; shard++) {
        if ((shard == row->shard || row->player.len == 0) &&
            find_reversed_in(s->x, shard, row) != 0) {
            return -1;
        }
    }
    return 0;
}

/* Clears row->matches unless the filter admits the player's segment. As in reports, a payment
 * without a player has no segment. */
static int filter_segment(const struct payment_search *s, struct payment_row *row)
{
    const struct report_query wanted = {.filters[BY_SEGMENT] = slice_of(s->filter->segments),
                                        .excluded_segments =
                                            slice_of(s->filter->excluded_segments)};
    const struct query q = {QUERY_PLAYER, .player = row->player};
    struct ticket *held;
    struct answer a;

    if (wanted.filters[BY_SEGMENT].len + wanted.excluded_segments.len == 0) {
        return 0;
    }
    row->matches = report_query_has_segment(&wanted, slice_of(""));
    if (row->player.len == 0) {
        return 0;
    }
    /* A segment never changes, so a stale answer that finds the player is right. */
    if (ask(s->x, row->shard, TICKET_STALE_QUERY, &q, &held, &a) != 0 &&
        ask(s->x, row->shard, TICKET_QUERY, &q, &held, &a) != 0) {
        if (s->x->problem.verdict != VERDICT_UNKNOWN_PLAYER) {
            return -1;
        }
    } else {
        row->matches = report_query_has_segment(&wanted, a.profile.segment);
        ticket_release(held);
    }
    s->x->problem = (struct problem){0};
    return 0;
}

int payment_search_step(struct payment_search *s, struct payment_row *row)
{
    struct payment_lane *newest = NULL;

    for (unsigned shard = SHARD_HOME; shard <= s->cursor.n_shards; shard++) {
        struct payment_lane *lane = &s->lanes[shard];

        if (records_left(s, shard) == 0) {
            continue;
        }
        if (lane->rows.len == 0 && read_window(s, shard) != 0) {
            return -1;
        }
        if (newest == NULL || newest_row(lane)->at_ms > newest_row(newest)->at_ms) {
            newest = lane;
        }
    }
    assert(newest != NULL);
    *row = *newest_row(newest);
    newest->rows.len -= sizeof *row;
    s->cursor.shards[row->shard].next = row->seq - 1;
    if (row->matches && filter_segment(s, row) != 0) {
        return -1;
    }
    return row->matches && row->type == COMMAND_REVERSAL && row->reversed.len > 0
               ? find_reversed(s, row)
               : 0;
}

void payment_search_end(struct payment_search *s)
{
    for (unsigned shard = SHARD_HOME; shard <= SHARDS_MAX; shard++) {
        drop_window(&s->lanes[shard]);
        bytes_release(&s->lanes[shard].rows);
    }
}
