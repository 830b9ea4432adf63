/* Finds the notices of a row.
 *
 * The notices of a single request search the player's history, which takes milliseconds. A row has
 * no such time, so it looks up *traces*. Each correction and bonus leaves one under its wallet and
 * amount, and a correction another under its wallet and direction. A trace has the time of the
 * latest such entry, and the key of the job that booked it, if any. */
#include "statemachine/features/bulk/private.h"

#include <sys/param.h>

struct trace {
    uint8_t at_ms[sizeof(uint64_t)];
    struct bulk_key job; /* of its name; or zeros */
};

static const struct decimal any_amount = {0};

static struct bulk_key trace_key(struct slice player, struct slice currency, enum command_type type,
                                 bool takes, struct decimal amount)
{
    uint8_t what[2 + sizeof(wide_sum)] = {(uint8_t)type, takes};

    store_wide(what + 2, decimal_at_largest_scale(amount));
    const struct slice texts[] = {
        slice_of("trace"), player, currency, {(const char *)what, sizeof what}};

    return bulk_key(texts, sizeof texts / sizeof *texts);
}

static void put_trace(struct state *s, const struct command *c, struct decimal amount,
                      struct bulk_key job)
{
    const struct bulk_key key = trace_key(c->player, c->currency, c->type, c->negative, amount);
    struct trace trace = {.job = job};

    store_le64(trace.at_ms, s->clock_ms);
    layers_put(&s->layers, TABLE_BULK_ROW, slice_of_bulk_key(&key),
               (struct slice){(const char *)&trace, sizeof trace});
}

void bulk_leave_trace(struct state *s, const struct command *c)
{
    if (s->level < FEATURE_LEVEL_11) {
        return;
    }
    put_trace(s, c, c->amount, (struct bulk_key){0});
    if (c->type == COMMAND_CORRECTION) {
        put_trace(s, c, any_amount, (struct bulk_key){0});
    }
}

/* The entry's metadata would not do: someone who sends a lost entry again may copy that. */
void bulk_claim_trace(const struct row_case *r)
{
    const struct command *c = &r->step.command;

    if (c->type == COMMAND_CORRECTION || c->type == COMMAND_BONUS_GRANT) {
        put_trace(r->state, c, c->amount, bulk_key(&r->job->name, 1));
    }
}

/* Adds `notice` if the trace is from `from_ms` or later, and not of this job. */
static void follow_trace(struct row_case *r, struct bulk_key key, uint64_t from_ms,
                         enum bulk_notice notice)
{
    const struct state *s = r->state;
    const struct slice value = bulk_row_value(s, &key);
    struct trace trace;

    if (value.len == 0) {
        return;
    }
    if (value.len != sizeof trace) {
        EXIT_FAIL(s, "state: a trace of bulk jobs is corrupt");
    }
    memcpy(&trace, value.base, sizeof trace);
    const struct bulk_key own = bulk_key(&r->job->name, 1);
    const uint64_t at_ms = load_le64(trace.at_ms);

    if (at_ms < from_ms || memcmp(&trace.job, &own, sizeof own) == 0) {
        return;
    }
    /* A trace from the future preceded a reset of ledger time. */
    const bool is_since = at_ms > r->job->seen_ms && at_ms <= s->clock_ms;

    r->result.notices |= (uint16_t)(is_since ? BULK_SINCE : notice);
}

static bool gives(const struct row_case *r)
{
    switch (r->job->order.operation) {
    case BULK_VOID:
    case BULK_LOCK:
        return false;
    case BULK_RESOLVE:
        return !slice_is(r->job->order.category, "casino") && r->row.amount_minor > 0;
    default:
        return r->row.amount_minor >= 0;
    }
}

void bulk_find_notices(struct row_case *r, const struct player *player)
{
    const enum bulk_operation operation = r->job->order.operation;
    const struct command *c = &r->step.command;
    const struct bulk_row *row = &r->row;
    const uint64_t now_ms = r->state->clock_ms;

    if (gives(r) && (player->frozen || player_status_at(player, now_ms) != PLAYER_ACTIVE)) {
        r->result.notices |= BULK_RESTRICTED;
    }
    if (bulk_names_entries(operation)) {
        follow_trace(
            r, trace_key(row->player, row->currency, COMMAND_CORRECTION, !gives(r), any_amount),
            MIN(r->result.win_ms, now_ms), BULK_BY_HAND);
    } else if (bulk_moves_money(operation)) {
        const uint64_t seen_ms = MIN(r->job->seen_ms, now_ms);

        follow_trace(r, trace_key(row->player, row->currency, c->type, c->negative, c->amount),
                     seen_ms - MIN(seen_ms, BULK_TWIN_MS), BULK_SAME_AMOUNT);
    }
}
