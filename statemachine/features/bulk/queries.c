/* The queries of bulk jobs; types/staff/bulk.h describes them. Each reads a bounded number of rows,
 * whatever its payload. */
#include "statemachine/features/bulk/private.h"

#include "statemachine/features/stops/stops.h"

struct asked {
    const struct query *query;
    struct bytes *out;
};

static void append(struct bytes *out, struct slice value)
{
    bytes_append(out, value.base, value.len);
}

static void list_jobs(const struct state *s, const struct query *q, struct bytes *out)
{
    char prefix[STORE_KEY_MAX], after[STORE_KEY_MAX];
    struct slice key, value;
    struct scan scan;

    scan_open_part(&scan, &s->layers, TABLE_BULK,
                   bulk_table_key(BULK_TABLE_JOB, slice_of(""), prefix),
                   bulk_table_key(BULK_TABLE_JOB, q->id, after), q->limit);
    exit_guard(s, &scan);
    for (uint32_t n = 0; n < q->limit && exit_next(s, &scan, &key, &value); n++) {
        const struct bulk_job job = bulk_decode_job(s, value);

        bulk_job_append(out, &job);
    }
    exit_close(s, &scan);
}

static void find_jobs(const struct state *s, const struct query *q, struct bytes *out)
{
    const bool has_digest = q->payload.len == HASH_BYTES;
    const struct slice name =
        has_digest ? bulk_table_get(s, BULK_TABLE_DIGEST, q->payload) : q->name;
    struct bulk_job job;

    if (!has_digest && name.len == 0) {
        list_jobs(s, q, out);
    } else if (bulk_read_job(s, name, &job)) {
        bulk_job_append(out, &job);
    }
}

static void find_results(const struct state *s, struct cursor keys, struct bytes *out)
{
    struct bulk_key key;

    for (unsigned n = 0; n < BULK_PART_ROWS && keys.left >= sizeof key; n++) {
        cursor_copy(&keys, &key, sizeof key);
        const struct slice kept = bulk_row_value(s, &key);

        if (kept.len > 0) {
            append(out, kept);
        } else {
            bulk_result_append(out, &(struct bulk_result){.state = BULK_WAITING});
        }
    }
}

/* ---- A provider's wins ---- */

static bool is_sought(const struct bulk_search *search, const struct record *r)
{
    const bool is_credit =
        r->type == COMMAND_WIN || (r->type == COMMAND_ADJUST && search->takes_adjustments);

    return is_credit && r->verdict == VERDICT_APPLIED && !r->imported && r->requested_minor > 0 &&
           r->credit.kind == ACCOUNT_PLAYER && slice_equal(r->principal, search->provider) &&
           r->at_ms >= search->from_ms && r->at_ms < search->to_ms;
}

/* A stop also holds a win that has no game at all. A job only counts it: it may be honest. */
static bool is_of_game(struct state *s, struct entry_ref *win, struct slice game,
                       uint32_t *without_game)
{
    if (game.len == 0 || slice_equal(win->record.game, game)) {
        return true;
    }
    TRY(state_id_space, s, win->record.principal, win->record.player, &win->ids);
    const struct credit_games games = credit_games_of(s, win);

    *without_game += games.own.len == 0 && games.of_bet.len == 0;
    return slice_equal(games.own, game) || slice_equal(games.of_bet, game);
}

static void find_wins(struct state *s, struct cursor in, struct bytes *out)
{
    const struct bulk_search search = bulk_search_take(&in);
    struct entry_ref win = {.transaction.seq = 0};
    const struct record *r = &win.record;
    const size_t count_at = out->len;
    uint32_t without_game = 0;

    bytes_append_u32(out, 0);
    for (unsigned n = 0; n < BULK_SEARCH_SEQS && in.left > 0; n++) {
        const uint64_t seq = cursor_u64(&in);

        if (in.failed || seq == 0 || seq > s->seq) {
            break;
        }
        TRY(state_record, s, seq, &win.record);
        if (is_sought(&search, r) && is_of_game(s, &win, search.game, &without_game)) {
            bulk_row_append(out, &(struct bulk_row){.player = r->player,
                                                    .currency = r->currency,
                                                    .id = r->id,
                                                    .amount_minor = r->requested_minor,
                                                    .scale = r->scale});
        }
    }
    store_le32(out->base + count_at, without_game);
}

static void answer(struct state *s, void *context)
{
    const struct asked *asked = context;
    const struct query *q = asked->query;

    switch (q->type) {
    case QUERY_BULK_JOBS:
        find_jobs(s, q, asked->out);
        break;
    case QUERY_BULK_RESULTS:
        find_results(s, cursor_over(q->payload), asked->out);
        break;
    case QUERY_BULK_WINS:
        find_wins(s, cursor_over(q->payload), asked->out);
        break;
    default:
        if (q->payload.len == BULK_PART_KEY_BYTES) {
            append(asked->out, bulk_table_get(s, BULK_TABLE_PART, q->payload));
        }
    }
}

int query_bulk(struct state *s, const struct query *q, struct bytes *out, struct answer *a,
               struct fault *fault)
{
    const int rc = exit_catch(s, answer, &(struct asked){q, out}, fault);

    a->payload = slice_of_bytes(out);
    return rc;
}
