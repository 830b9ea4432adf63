/* GET /v1/reports/activity: what one principal did, from the ledger and the audit log. */
#include <inttypes.h>
#include <stdio.h>

#include "api/codec/time.h"
#include "api/request/shard_choice.h"
#include "api/v1/staff/download.h"
#include "api/v1/staff/handlers.h"

enum column {
    AT,
    SOURCE,
    NUMBER,
    TYPE,
    KEY,
    SUBJECT,
    ID,
    CURRENCY,
    AMOUNT,
    DEBIT,
    CREDIT,
    OUTCOME,
    DETAIL,
    SHARD,
    COLUMNS
};

static const char *const column_names[COLUMNS] = {
    "at",       "source", "number", "type",   "key",     "subject", "id",
    "currency", "amount", "debit",  "credit", "outcome", "detail",  "shard",
};

struct row {
    struct slice cells[COLUMNS];
    uint64_t at_ms, number;
    struct {
        char at[TIME_TEXT_MAX], number[24], amount[AMOUNT_TEXT_MAX];
        char debit[ACCOUNT_TEXT_MAX], credit[ACCOUNT_TEXT_MAX];
    } text;
};

/* The row shows the requested amount, not what moved: a hold moves nothing yet, and a part of an
 * amount may have become debt. */
static void describe_record(const struct record *r, struct row *row)
{
    *row = (struct row){
        .cells = {[SOURCE] = slice_of("ledger"),
                  [TYPE] = slice_of(command_type_name(r->type)),
                  [KEY] = r->key,
                  [SUBJECT] = r->player,
                  [ID] = r->id,
                  [CURRENCY] = r->currency,
                  [OUTCOME] = slice_of(r->imported ? "imported" : verdict_code(r->verdict)),
                  [DETAIL] = r->reason},
        .at_ms = r->at_ms,
        .number = r->seq,
    };
    money_format(r->requested_minor != 0 ? r->requested_minor : r->amount_minor, r->scale,
                 row->text.amount);
    row->cells[AMOUNT] = slice_of(row->text.amount);
    row->cells[DEBIT] =
        (struct slice){row->text.debit, (size_t)account_format(r->debit, row->text.debit)};
    row->cells[CREDIT] =
        (struct slice){row->text.credit, (size_t)account_format(r->credit, row->text.credit)};
}

static void describe_action(const struct action *a, struct row *row)
{
    *row = (struct row){
        .cells = {[SOURCE] = slice_of("audit"),
                  [TYPE] = a->call,
                  [KEY] = a->by.key,
                  [SUBJECT] = a->subject,
                  [OUTCOME] = slice_of(action_outcome(a)),
                  [DETAIL] = a->detail},
        .at_ms = a->at_ms,
        .number = a->number,
    };
}

static void describe(const struct exchange *x, const struct listed *listed, struct row *row)
{
    if (listed->action != NULL) {
        describe_action(listed->action, row);
    } else {
        describe_record(listed->record, row);
    }
    time_render(row->at_ms, row->text.at);
    snprintf(row->text.number, sizeof row->text.number, "%" PRIu64, row->number);
    row->cells[AT] = slice_of(row->text.at);
    row->cells[NUMBER] = slice_of(row->text.number);
    row->cells[SHARD] = routing_shard_name(x, x->shard);
}

static void write_csv(struct listing *l, const struct listed *listed)
{
    struct row row;

    describe(l->x, listed, &row);
    download_row(l->x, row.cells, COLUMNS);
}

static void write_json(struct listing *l, const struct listed *listed)
{
    struct writer *w = &l->x->w;
    struct row row;

    describe(l->x, listed, &row);
    writer_open_map(w);
    for (enum column c = 0; c < COLUMNS; c++) {
        if (c == NUMBER) {
            writer_put_u64(w, column_names[c], row.number);
        } else {
            writer_put_given(w, column_names[c], row.cells[c]);
        }
    }
    writer_close_map(w);
}

/* A mistyped name must not look like a person who did nothing. */
static int check_principal(struct listing *l)
{
    const struct query q = {QUERY_PRINCIPAL, .name = l->query.principal};
    struct ticket *held;
    struct answer a;

    if (q.name.len == 0) {
        return problem_set(&l->x->problem, PROBLEM_MALFORMED, "missing parameter: principal");
    }
    if (routing_query(l->x, l->consistency, &q, false, &held, &a) != 0) {
        return -1;
    }
    ticket_release(held);
    return a.verdict == VERDICT_APPLIED
               ? 0
               : problem_set(&l->x->problem, PROBLEM_NOT_FOUND,
                             "There is no principal \"%.*s\". See: florinctl key list",
                             (int)q.name.len, q.name.base);
}

int handle_activity(struct exchange *x)
{
    char after[PARAMETER_TEXT_MAX + 1] = "", format[ID_MAX + 1] = "";
    struct listing l;
    bool csv, bom = false;
    const struct parameter parameters[] = {
        {"principal", PARAMETER_ID, l.provider},
        {"from", PARAMETER_TIME, &l.query.list.from_ms},
        {"to", PARAMETER_END_TIME, &l.query.list.to_ms},
        {"limit", PARAMETER_LIMIT, &l.query.limit},
        {"after", PARAMETER_TEXT, after},
        {"format", PARAMETER_ID, format},
        {"bom", PARAMETER_FLAG, &bom},
    };

    listing_init(&l, x, LIST_ACTIVITY);
    if (listing_parameters(&l, 0, parameters, sizeof parameters / sizeof *parameters) != 0 ||
        download_is_wanted(x, format, &csv) != 0 || listing_resume(&l, after) != 0 ||
        check_principal(&l) != 0) {
        return -1;
    }
    if (csv) {
        return download_list(&l, "activity.csv", bom, column_names, COLUMNS, write_csv);
    }
    writer_open_map(&x->w);
    writer_put_text(&x->w, "principal", l.query.principal);
    if (listing_write_page(&l, "rows", write_json) != 0) {
        return -1;
    }
    writer_close_map(&x->w);
    return 0;
}
