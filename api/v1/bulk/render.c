/* Writes a job, its rows, and the summary of its preview or result; job.h has the contract. */
#include "api/v1/bulk/job.h"

#include <sys/param.h>

#include "api/v1/bonus/render_bonus.h"
#include "api/v1/bulk/handlers.h"
#include "api/v1/notices/render.h"
#include "api/v1/render.h"

enum { LARGEST_SHOWN = 10, EXCEPTIONS_SHOWN = 100, CAUSES_MAX = 64 };

static const char *const change_names[BULK_CHANGES] = {
    [CHANGE_AVAILABLE] = "available",
    [CHANGE_HELD] = "held",
    [CHANGE_BONUS] = "bonus",
    [CHANGE_DEBT] = "debt",
    [CHANGE_WRITTEN_OFF] = "written_off",
};

static void put_notice_names(struct writer *w, const char *member, unsigned notices)
{
    writer_key(w, member);
    writer_open_list(w);
    for (unsigned bit = 0; bit < BULK_NOTICES; bit++) {
        if (notices >> bit & 1) {
            writer_text(w, slice_of(bulk_notice_name(bit)));
        }
    }
    writer_close_list(w);
}

/* ---- A job ---- */

static void put_order(struct writer *w, const struct bulk_order *order)
{
    struct bonus_terms terms;

    writer_put_string(w, "operation", bulk_operation_name(order->operation));
    writer_put_u64(w, "rows", order->n_rows);
    writer_put_given(w, "provider", order->provider);
    writer_put_given(w, order->operation == BULK_RESOLVE ? "version" : "category", order->category);
    if (order->only_held) {
        writer_put_bool(w, "held", true);
    }
    if (order->allow_debt) {
        writer_put_bool(w, "allow_debt", true);
    }
    put_notice_names(w, "include", order->include);
    if (order->terms.len > 0 && bonus_terms_decode(order->terms, &terms) == 0) {
        render_bonus_terms(w, "terms", &terms);
    }
}

void bulk_put_operation(struct writer *w, const struct command *start)
{
    struct bulk_start decoded;

    if (bulk_start_decode(start->payload, &decoded)) {
        writer_key(w, "job");
        writer_open_map(w);
        put_order(w, &decoded.order);
        writer_close_map(w);
    }
}

void bulk_put_job(struct writer *w, const struct bulk_job *job)
{
    writer_put_text(w, "id", job->name);
    writer_put_string(w, "status", bulk_status_name(job->status));
    put_order(w, &job->order);
    writer_put_u64(w, "rows_run", MIN(job->parts_run * BULK_PART_ROWS, job->order.n_rows));
    writer_put_text(w, "requested_by", job->requester);
    writer_put_given(w, "approver", job->approver);
    writer_put_given(w, "approval", job->approval);
    writer_put_text(w, "reason", job->reason);
    render_put_time(w, "started_at", job->started_ms);
}

/* ---- A row ---- */

void bulk_write_line(struct writer *w, const struct bulk_line *line)
{
    const struct bulk_result *r = &line->result;
    const struct bulk_row *row = &line->row;

    writer_open_map(w);
    writer_put_text(w, "player", row->player);
    writer_put_given(w, "id", row->id);
    if (row->currency.len > 0) {
        writer_put_text(w, "currency", row->currency);
        render_put_money(w, "amount", row->amount_minor, row->scale);
    }
    writer_put_string(w, "state", bulk_row_state_name(r->state));
    if (r->state == BULK_REFUSED) {
        writer_put_string(w, "code", verdict_code(r->verdict));
    }
    if (r->notices != 0) {
        put_notice_names(w, "notices", r->notices);
    }
    if (r->seq != 0) {
        writer_put_u64(w, "seq", r->seq);
    }
    for (enum bulk_change change = 0; change < BULK_CHANGES; change++) {
        if (r->state == BULK_APPLIED && row->currency.len > 0) {
            render_put_money(w, change_names[change], r->change_minor[change], row->scale);
        }
    }
    writer_close_map(w);
}

/* ---- A summary ---- */

static void put_counts(const struct bulk *b)
{
    uint64_t states[BULK_ROW_STATES] = {0}, players = 0, debtors = 0, ran_before = 0;
    struct slice last = {0}, last_debtor = {0};
    struct writer *w = &b->x->w;

    for (const struct bulk_line *line = b->lines; line < b->lines + b->n; line++) {
        const struct slice player = line->row.player;

        states[line->result.state] += bulk_counts(b, line);
        ran_before += !bulk_counts(b, line);
        if (!bulk_applies(b, line)) {
            continue;
        }
        players += !slice_equal(player, last);
        last = player;
        if (line->result.change_minor[CHANGE_DEBT] > 0 && !slice_equal(player, last_debtor)) {
            debtors++;
            last_debtor = player;
        }
    }
    writer_put_u64(w, "rows", b->n);
    for (enum bulk_row_state state = b->is_preview ? BULK_APPLIED : BULK_WAITING;
         state < BULK_ROW_STATES; state++) {
        writer_put_u64(w, bulk_row_state_name(state), states[state]);
    }
    writer_put_u64(w, "players", players);
    writer_put_u64(w, "debtors", debtors);
    if (b->is_preview) {
        writer_put_u64(w, "ran_before", ran_before);
        writer_put_u64(w, "wins_without_game", b->wins_without_game);
    }
}

static void put_totals(const struct bulk *b)
{
    struct writer *w = &b->x->w;

    writer_key(w, "totals");
    writer_open_list(w);
    for (const struct bulk_total *t = b->totals; t < b->totals + b->n_totals; t++) {
        writer_open_map(w);
        writer_put_string(w, "currency", t->currency);
        render_put_money(w, "amount", t->amount_minor, t->scale);
        for (enum bulk_change change = 0; change < BULK_CHANGES; change++) {
            render_put_money(w, change_names[change], t->change_minor[change], t->scale);
        }
        if (b->is_preview && b->job.order.operation == BULK_VOID) {
            render_put_money(w, "withdrawn", t->withdrawn_minor, t->scale);
            render_put_money(w, "withdrawing", t->withdrawing_minor, t->scale);
        }
        writer_close_map(w);
    }
    writer_close_list(w);
}

/* Amounts of two currencies cannot be compared, so each has its own largest rows. */
static void write_largest(const struct bulk *b, const struct bulk_total *t)
{
    const struct bulk_line *top[LARGEST_SHOWN + 1];
    size_t n = 0;

    for (const struct bulk_line *line = b->lines; line < b->lines + b->n; line++) {
        if (!bulk_applies(b, line) || !slice_is(line->row.currency, t->currency)) {
            continue;
        }
        size_t at = n;

        for (; at > 0 && llabs(top[at - 1]->row.amount_minor) < llabs(line->row.amount_minor);
             at--) {
            top[at] = top[at - 1];
        }
        top[at] = line;
        n = MIN(n + 1, LARGEST_SHOWN);
    }
    for (size_t i = 0; i < n; i++) {
        bulk_write_line(&b->x->w, top[i]);
    }
}

struct causes {
    const char *codes[CAUSES_MAX];
    uint64_t rows[CAUSES_MAX];
    unsigned n;
};

static void count_cause(struct causes *c, const char *code)
{
    unsigned i = 0;

    while (i < c->n && strcmp(c->codes[i], code) != 0) {
        i++;
    }
    if (i < CAUSES_MAX) {
        c->codes[i] = code;
        c->rows[i]++;
        c->n = MAX(c->n, i + 1);
    }
}

static void put_causes(const struct bulk *b)
{
    struct causes causes = {.n = 0};
    struct writer *w = &b->x->w;

    for (const struct bulk_line *line = b->lines; line < b->lines + b->n; line++) {
        if (!bulk_counts(b, line)) {
            continue;
        }
        for (unsigned bit = 0; bit < BULK_NOTICES; bit++) {
            if (line->result.notices >> bit & 1) {
                count_cause(&causes, bulk_notice_name(bit));
            }
        }
        if (line->result.state == BULK_REFUSED) {
            count_cause(&causes, verdict_code(line->result.verdict));
        }
    }
    writer_key(w, "causes");
    writer_open_map(w);
    for (unsigned i = 0; i < causes.n; i++) {
        writer_put_u64(w, causes.codes[i], causes.rows[i]);
    }
    writer_close_map(w);
}

void bulk_put_summary(const struct bulk *b, const char *member)
{
    struct writer *w = &b->x->w;
    unsigned shown = 0;

    writer_key(w, member);
    writer_open_map(w);
    put_counts(b);
    put_totals(b);
    put_causes(b);
    writer_key(w, "largest");
    writer_open_list(w);
    for (unsigned i = 0; i < b->n_totals; i++) {
        write_largest(b, &b->totals[i]);
    }
    writer_close_list(w);
    writer_key(w, "exceptions");
    writer_open_list(w);
    for (const struct bulk_line *line = b->lines; line < b->lines + b->n; line++) {
        if (bulk_counts(b, line) &&
            (line->result.state == BULK_REFUSED || line->result.notices != 0) &&
            shown++ < EXCEPTIONS_SHOWN) {
            bulk_write_line(w, line);
        }
    }
    writer_close_list(w);
    writer_close_map(w);
}

void bulk_put_preview(const struct bulk *b)
{
    bulk_put_summary(b, "preview");
    if (b->facts != NULL) {
        notices_write(&b->x->w, b->facts);
    }
    writer_put_string(&b->x->w, "seen", b->seen);
}

void bulk_put_request(struct exchange *x)
{
    const struct bulk *b = x->context;

    writer_key(&x->w, "job");
    writer_open_map(&x->w);
    writer_put_text(&x->w, "id", b->job.name);
    put_order(&x->w, &b->job.order);
    writer_put_text(&x->w, "requested_by", b->job.requester);
    writer_put_text(&x->w, "reason", b->job.reason);
    writer_close_map(&x->w);
    bulk_put_preview(b);
    writer_put_bool(&x->w, "needs_approval", b->needs_approval);
}
