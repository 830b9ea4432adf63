/* The encodings of bulk jobs; bulk.h has the contract. They are stored, and in the log. */
#include "statemachine/types/staff/bulk.h"

#include "statemachine/types/texts.h"

enum { ONLY_HELD = 1, ALLOW_DEBT = 2 };
constexpr int ROW_BYTES_MAX = 3 + ID_MAX + SHORT_ID_MAX + RECORD_ID_MAX + 2 * sizeof(uint64_t) + 2;

static_assert(BULK_PART_KEY_BYTES + BULK_PART_ROWS * ROW_BYTES_MAX <= PAYLOAD_MAX);

static void blob_append(struct bytes *out, struct slice blob)
{
    bytes_append_u16(out, (uint16_t)blob.len);
    bytes_append(out, blob.base, blob.len);
}

static struct slice blob_take(struct cursor *in)
{
    const size_t len = cursor_u16(in);
    const char *at = (const char *)cursor_take(in, len);

    return (struct slice){at, at == NULL ? 0 : len};
}

static void order_append(struct bytes *out, const struct bulk_order *o)
{
    bytes_append_u8(out, (uint8_t)o->operation);
    bytes_append_u8(out, (o->only_held ? ONLY_HELD : 0) | (o->allow_debt ? ALLOW_DEBT : 0));
    bytes_append_u16(out, o->include);
    bytes_append_u32(out, o->n_rows);
    bytes_append(out, o->digest, HASH_BYTES);
    text_append(out, o->provider);
    text_append(out, o->category);
    blob_append(out, o->terms);
}

static bool order_valid(const struct bulk_order *o)
{
    const bool has_terms = bonus_terms_decode(o->terms, &(struct bonus_terms){0}) == 0;

    return o->operation < BULK_OPERATIONS && o->n_rows > 0 && o->n_rows <= BULK_ROWS_MAX &&
           (o->include & BULK_SINCE) == 0 && o->include >> BULK_NOTICES == 0 &&
           (o->operation == BULK_BONUS ? has_terms : o->terms.len == 0) &&
           (o->operation == BULK_RESOLVE
                ? bulk_is_version(o->category)
                : o->operation == BULK_CORRECTION || o->category.len == 0) &&
           (o->provider.len > 0 || !bulk_names_entries(o->operation));
}

static struct bulk_order order_take(struct cursor *in)
{
    struct bulk_order o = {.operation = cursor_u8(in)};
    const unsigned flags = cursor_u8(in);

    o.only_held = flags & ONLY_HELD;
    o.allow_debt = flags & ALLOW_DEBT;
    o.include = cursor_u16(in);
    o.n_rows = cursor_u32(in);
    cursor_copy(in, o.digest, HASH_BYTES);
    o.provider = text_take_id(in);
    o.category = text_take_id(in);
    o.terms = blob_take(in);
    in->failed = in->failed || flags > (ONLY_HELD | ALLOW_DEBT) || !order_valid(&o);
    return o;
}

void bulk_row_append(struct bytes *out, const struct bulk_row *row)
{
    text_append(out, row->player);
    text_append(out, row->currency);
    text_append(out, row->id);
    bytes_append_u64(out, row->seq);
    bytes_append_u64(out, (uint64_t)row->amount_minor);
    bytes_append_u8(out, row->scale);
    bytes_append_u8(out, row->is_early);
}

struct bulk_row bulk_row_take(struct cursor *in)
{
    struct bulk_row row = {.player = text_take_long_id(in)};

    row.currency = text_take_id(in);
    row.id = text_take(in);
    row.seq = cursor_u64(in);
    row.amount_minor = (int64_t)cursor_u64(in);
    row.scale = cursor_u8(in);
    row.is_early = cursor_u8(in) != 0;
    in->failed |= row.player.len == 0 || row.id.len > RECORD_ID_MAX || row.scale > SCALE_MAX ||
                  row.amount_minor == INT64_MIN;
    return row;
}

void bulk_job_append(struct bytes *out, const struct bulk_job *job)
{
    text_append(out, job->name);
    order_append(out, &job->order);
    bytes_append_u8(out, (uint8_t)job->status);
    bytes_append_u32(out, job->attempt);
    bytes_append_u32(out, job->parts_run);
    bytes_append_u64(out, job->seen_ms);
    bytes_append_u64(out, job->created_ms);
    bytes_append_u64(out, job->started_ms);
    text_append(out, job->requester);
    text_append(out, job->key);
    blob_append(out, job->reason);
    text_append(out, job->approver);
    text_append(out, job->approval);
}

struct bulk_job bulk_job_take(struct cursor *in)
{
    struct bulk_job job = {.name = text_take_id(in)};

    job.order = order_take(in);
    job.status = cursor_u8(in);
    job.attempt = cursor_u32(in);
    job.parts_run = cursor_u32(in);
    job.seen_ms = cursor_u64(in);
    job.created_ms = cursor_u64(in);
    job.started_ms = cursor_u64(in);
    job.requester = text_take_id(in);
    job.key = text_take_id(in);
    job.reason = blob_take(in);
    job.approver = text_take_id(in);
    job.approval = text_take_id(in);
    in->failed |= job.name.len == 0 || job.status >= BULK_STATUSES || job.requester.len == 0 ||
                  job.key.len == 0 || !reason_valid(job.reason) ||
                  (job.approver.len > 0) != (job.approval.len > 0);
    return job;
}

void bulk_result_append(struct bytes *out, const struct bulk_result *r)
{
    bytes_append_u8(out, (uint8_t)r->state);
    bytes_append_u16(out, (uint16_t)r->verdict);
    bytes_append_u16(out, r->notices);
    bytes_append_u8(out, r->is_kept);
    bytes_append_u64(out, r->seq);
    bytes_append_u64(out, r->win_ms);
    for (enum bulk_change change = 0; change < BULK_CHANGES; change++) {
        bytes_append_u64(out, (uint64_t)r->change_minor[change]);
    }
    bytes_append_u64(out, r->fingerprint);
}

struct bulk_result bulk_result_take(struct cursor *in)
{
    struct bulk_result r = {.state = cursor_u8(in)};

    r.verdict = cursor_u16(in);
    r.notices = cursor_u16(in);
    r.is_kept = cursor_u8(in) != 0;
    r.seq = cursor_u64(in);
    r.win_ms = cursor_u64(in);
    for (enum bulk_change change = 0; change < BULK_CHANGES; change++) {
        r.change_minor[change] = (int64_t)cursor_u64(in);
    }
    r.fingerprint = cursor_u64(in);
    in->failed |= r.state >= BULK_ROW_STATES;
    return r;
}

void bulk_search_append(struct bytes *out, const struct bulk_search *search)
{
    text_append(out, search->provider);
    text_append(out, search->game);
    bytes_append_u64(out, search->from_ms);
    bytes_append_u64(out, search->to_ms);
    bytes_append_u8(out, search->takes_adjustments);
}

struct bulk_search bulk_search_take(struct cursor *in)
{
    struct bulk_search search = {.provider = text_take_id(in)};

    search.game = text_take_long_id(in);
    search.from_ms = cursor_u64(in);
    search.to_ms = cursor_u64(in);
    search.takes_adjustments = cursor_u8(in) != 0;
    return search;
}

void bulk_start_append(struct bytes *out, const struct bulk_start *start)
{
    order_append(out, &start->order);
    bytes_append_u32(out, start->attempt);
    charge_append(out, &start->charge);
}

bool bulk_start_decode(struct slice payload, struct bulk_start *start)
{
    struct cursor in = cursor_of(payload.base, payload.len);

    start->order = order_take(&in);
    start->attempt = cursor_u32(&in);
    charge_take(&in, &start->charge);
    return !in.failed && in.left == 0 && start->attempt > 0;
}

bool bulk_row_fits(enum bulk_operation operation, const struct bulk_row *row)
{
    const bool has_id = long_id_valid(row->id);

    if ((row->currency.len > 0) != bulk_moves_money(operation) ||
        (row->seq != 0) != (operation == BULK_RESOLVE)) {
        return false;
    }
    switch (operation) {
    case BULK_VOID:
    case BULK_RELEASE:
        return row->amount_minor > 0 && has_id;
    case BULK_RESOLVE:
        return row->id.len > 0;
    case BULK_CORRECTION:
        return row->amount_minor != 0 && (has_id || row->id.len == 0);
    case BULK_BONUS:
        return row->amount_minor > 0 && (has_id || row->id.len == 0);
    default:
        return row->amount_minor == 0 && row->id.len == 0;
    }
}

static bool rows_valid(const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    const struct bulk_job job = bulk_job_take(&in);

    for (unsigned n = 0; in.left > 0 && !in.failed; n++) {
        const struct bulk_row row = bulk_row_take(&in);

        in.failed |= n == BULK_STEP_ROWS || !slice_equal(row.player, c->player) ||
                     !slice_equal(row.currency, c->currency) ||
                     !bulk_row_fits(job.order.operation, &row);
    }
    return !in.failed && (!command_has_amount(c) || (c->dry_run && c->currency.len > 0));
}

bool bulk_command_valid(const struct command *c)
{
    switch (c->type) {
    case COMMAND_BULK_PART:
        return c->payload.len > BULK_PART_KEY_BYTES;
    case COMMAND_BULK_START:
        return id_valid(c->id) && bulk_start_decode(c->payload, &(struct bulk_start){0});
    default:
        return rows_valid(c);
    }
}
