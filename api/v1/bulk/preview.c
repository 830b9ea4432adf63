/* Adds up the results of a job's rows, and makes sure that a person has seen the preview; job.h has
 * the contract. */
#include "api/v1/bulk/job.h"

#include <sodium.h>
#include <sys/param.h>

#include "api/v1/listing.h"
#include "api/v1/notices/facts.h"
#include "api/v1/render.h"
#include "statemachine/types/shard/shard.h"

/* NULL if there is no room for its currency. */
static struct bulk_total *total_of(struct bulk *b, const struct bulk_row *row)
{
    struct bulk_total *t = b->totals;

    while (t < b->totals + b->n_totals && !slice_is(row->currency, t->currency)) {
        t++;
    }
    if (t == b->totals + BALANCES_MAX || row->currency.len > CURRENCY_CODE_MAX) {
        return NULL;
    }
    if (t == b->totals + b->n_totals) {
        memcpy(t->currency, row->currency.base, row->currency.len);
        b->totals[b->n_totals++].scale = row->scale;
    }
    return t;
}

/* A win that has ended never comes back. Any other row could still move its amount. */
static bool may_move(const struct bulk_result *r)
{
    return !r->is_kept && r->state != BULK_ALREADY_DONE && r->verdict != VERDICT_WIN_NOT_HELD;
}

int bulk_add_up(struct bulk *b)
{
    for (const struct bulk_line *line = b->lines; line < b->lines + b->n; line++) {
        if (line->row.currency.len == 0) {
            continue;
        }
        struct bulk_total *t = total_of(b, &line->row);

        if (t == NULL) {
            return problem_set(&b->x->problem, PROBLEM_TOO_LARGE,
                               "A bulk job has at most %d currencies.", BALANCES_MAX);
        }
        if (may_move(&line->result)) {
            t->charge_minor += llabs(line->row.amount_minor);
        }
        if (bulk_applies(b, line)) {
            t->amount_minor += line->row.amount_minor;
            for (enum bulk_change change = 0; change < BULK_CHANGES; change++) {
                t->change_minor[change] += line->result.change_minor[change];
            }
        }
    }
    return 0;
}

/* Counts a withdrawal that was requested after one of the wins that would be voided. */
static void count_withdrawal(struct listing *l, const struct listed *listed)
{
    const struct record *r = listed->record;
    struct bulk *b = l->context;

    for (const struct bulk_line *line = b->lines + bulk_first_line_of(b, r->player);
         line < b->lines + b->n && slice_equal(line->row.player, r->player); line++) {
        if (bulk_applies(b, line) && slice_equal(line->row.currency, r->currency) &&
            line->result.win_ms <= r->at_ms) {
            struct bulk_total *t = total_of(b, &line->row);

            t->withdrawn_minor += listed->item.state == ITEM_CONFIRMED ? r->requested_minor : 0;
            t->withdrawing_minor += listed->item.state == ITEM_PENDING ? r->requested_minor : 0;
            return;
        }
    }
}

static int count_withdrawals(struct bulk *b)
{
    uint64_t from_ms = UINT64_MAX;

    for (const struct bulk_line *line = b->lines; line < b->lines + b->n; line++) {
        from_ms = bulk_applies(b, line) ? MIN(from_ms, line->result.win_ms) : from_ms;
    }
    int rc = routing_cover_all(b->x, TICKET_QUERY);

    for (unsigned shard = SHARD_HOME; shard <= routing_shard_count(b->x) && rc == 0; shard++) {
        bulk_turn_to(b, shard);
        rc = bulk_list_since(b, LIST_WITHDRAWALS, from_ms, count_withdrawal, b);
    }
    return rc;
}

/* `seen` holds for one person, one order and one set of notices. It leaves the balances out,
 * because among thousands of players someone always bets. */
static void make_seen(struct bulk *b)
{
    struct bulk_job job = {b->job.name, b->job.order, .attempt = b->job.attempt,
                           .requester = slice_of(b->x->who.name)};
    uint8_t hash[BULK_KEY_BYTES];
    struct bytes all = {0};

    bulk_job_append(&all, &job);
    for (size_t i = 0; i < b->n; i++) {
        /* A lifted stop would pay the rows that the preview has skipped. */
        bytes_append_u16(&all, b->lines[i].result.notices & (job.order.include | BULK_STOP_ACTIVE));
    }
    bytes_append_u64(&all, b->facts != NULL ? b->facts->digest : 0);
    crypto_generichash(hash, sizeof hash, all.base, all.len, NULL, 0);
    render_hex(hash, sizeof hash, b->seen);
    bytes_release(&all);
}

int bulk_preview(struct bulk *b)
{
    b->is_preview = true;
    if (bulk_decide(b, true) != 0 || bulk_add_up(b) != 0 || bulk_read_notices(b) != 0) {
        return -1;
    }
    make_seen(b);
    return b->job.order.operation == BULK_VOID ? count_withdrawals(b) : 0;
}

int bulk_judge(struct bulk *b, struct slice seen)
{
    struct exchange *x = b->x;

    if (x->who.rights.service || slice_is(seen, b->seen)) {
        return 0;
    }
    x->explain = bulk_put_request;
    return problem_set(
        &x->problem, PROBLEM_NOTICES,
        "Read the preview. If the job is right, repeat the request with its `seen`.");
}
