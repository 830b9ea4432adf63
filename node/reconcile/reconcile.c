/* Compares a provider's or gateway's statement with the ledger, and counts every difference.
 *
 * Without `from` and `to`, the period is the whole days from the statement's first time to its
 * last, in the zone `tz` or else in the file's own. So days that are missing at either end of the
 * file go unnoticed. A statement whose transactions have no times is compared with the whole
 * ledger.
 *
 * An id is matched together with its player if the statement has a player column, and either the
 * comparison is by round or the provider's ids are unique only per player. The whole statement is
 * read before the ledger is scanned, so a bad row fails the run early, and without a partial
 * result.
 *
 * Transactions that were imported from a previous wallet are left out of the ledger's side, so a
 * row that lists one can show up as a difference.
 *
 * A preview compares nothing, and validates only the first 20 rows, so a file that passes can still
 * fail a run, or have further unread columns. Once the header has been found, an error in the
 * columns or rows is part of the preview's result, so that the user can correct the mapping. If an
 * option can settle that error, the preview also lists the file's other causes of that kind. */
#include "node/reconcile/reconcile.h"

#include <stdlib.h>

#include "api/codec/file_problem.h"
#include "node/reconcile/run.h"
#include "statemachine/files/csv/causes.h"

enum { HOUR_MS = 3600000, PREVIEW_ROWS = 20, PREVIEW_CELL_MAX = 200 };

static int add_item(struct run *run, const struct item *item)
{
    item_encode(item, run->key_has_player, &run->buffer);
    return sorter_add(run->items, &run->buffer, &run->fault) == 0 ? 0 : run_storage_failed(run);
}

static int load_statement(struct run *run)
{
    const struct reconcile_request *request = run->request;
    struct statement *s = &run->statement;
    struct item item;
    int rc;

    if (statement_open(s, request, NULL, &run->fault) != 0 || statement_map(s, &run->fault) != 0) {
        return problem_of_file(request->problem, "", &run->fault);
    }
    run->key_has_player =
        s->columns[COLUMN_PLAYER] != CSV_NO_COLUMN && (s->by_round || request->ids_per_player);
    for (uint64_t i = 0; i < s->table.n_titles; i++) {
        skipped_add(run, slice_of("(title)"), &(struct item){.no_amount = true});
    }
    while ((rc = statement_next(s, &item, &run->fault)) == 1) {
        bool skip = item.type == ITEM_SKIP;

        run->rows += !skip;
        if (skip) {
            skipped_add(run, s->skipped_as, &item);
        }
        if (request->ledger->poll(request->ledger) != 0 || (!skip && add_item(run, &item) != 0)) {
            return -1;
        }
    }
    return rc == 0 ? 0 : problem_of_file(request->problem, "", &run->fault);
}

/* A statement of one day in UTC may show its times in another zone, where they touch two days. So
 * the days of `tz`, by default UTC, apply if they are fewer than the file's own. */
static void choose_days(struct run *run)
{
    const struct statement *s = &run->statement;
    const struct zone *zone = s->settings.zone;
    const int64_t from_ms = zone_day_start_ms(zone, zone_day(zone, s->first_ms));
    const int64_t to_ms = zone_day_start_ms(zone, zone_day(zone, s->last_ms) + 1);
    /* Half a day allows for a change of daylight saving time. */
    const bool fewer = to_ms - from_ms + ZONE_DAY_MS / 2 < s->days_to_ms - s->days_from_ms;

    run->from_ms = fewer ? from_ms : s->days_from_ms;
    run->to_ms = fewer ? to_ms : s->days_to_ms;
}

/* Without from and to, the period is the days that the statement covers. */
static void choose_period(struct run *run)
{
    const struct statement *s = &run->statement;
    const struct reconcile_options *given = &run->request->options;
    int64_t margin_ms = (int64_t)s->settings.margin_h * HOUR_MS;

    run->from_ms = s->settings.from_ms;
    run->to_ms = s->settings.to_ms;
    if (given->from == NULL && given->to == NULL && s->first_ms != INT64_MAX) {
        choose_days(run);
    }
    run->scan_from_ms = run->from_ms > margin_ms ? run->from_ms - margin_ms : 0;
    run->scan_to_ms = run->to_ms < INT64_MAX ? run->to_ms + margin_ms : INT64_MAX;
}

/* Whether the user must give a period. A statement without transactions, such as one of fees alone,
 * covers no days, and every record in the counterparty's history would count as missing from it. */
static bool needs_period(const struct run *run)
{
    const struct reconcile_options *given = &run->request->options;

    return run->rows == 0 && given->from == NULL && given->to == NULL &&
           (run->skipped > 0 || run->statement.columns[COLUMN_TIME] != CSV_NO_COLUMN);
}

static int load_ledger(struct run *run)
{
    struct ledger_source *ledger = run->request->ledger;
    struct record record;
    struct item item;
    int rc;

    choose_period(run);
    rc = ledger->seek(ledger, run->scan_from_ms, run->scan_to_ms);
    if (rc < 0) {
        return -1;
    }
    run->scanned_all = rc == 1;
    while ((rc = ledger->next(ledger, &record)) == 1) {
        settles_note(run, &record);
        int listed = ledger_item(run, &record, &item);

        if (listed == 1 && needs_period(run)) {
            return problem_set(run->request->problem, PROBLEM_MALFORMED,
                               "the statement has no transactions to take the period from; set "
                               "from and to (--from and --to, or --month)");
        }
        if (listed < 0 || (listed == 1 && add_item(run, &item) != 0)) {
            return -1;
        }
    }
    return rc;
}

int reconcile_run(const struct reconcile_request *request)
{
    struct run *run = calloc(1, sizeof *run);
    int rc = -1;

    if (run == NULL) {
        return problem_set(request->problem, PROBLEM_OVERLOADED, "The node is out of memory.");
    }
    run->request = request;
    run->items = sorter_open(&run->fault);
    run->differences = sorter_open(&run->fault);
    run->payouts = sorter_open(&run->fault);
    if (run->items == NULL || run->differences == NULL || run->payouts == NULL) {
        run_storage_failed(run);
    } else if (load_statement(run) == 0 && load_ledger(run) == 0 && match_items(run) == 0) {
        rc = result_write(run);
    }
    statement_close(&run->statement);
    sorter_close(run->items);
    sorter_close(run->differences);
    sorter_close(run->payouts);
    bytes_release(&run->buffer);
    bytes_release(&run->settles.found);
    free(run);
    return rc;
}

static void write_cells(struct writer *w, const char *key, const struct csv_row *row, int n)
{
    writer_key(w, key);
    writer_open_list(w);
    for (int i = 0; i < n; i++) {
        struct slice cell = i < row->n_cells ? row->cells[i] : slice_of("");

        writer_text(w, (struct slice){cell.base, (size_t)csv_excerpt(cell, PREVIEW_CELL_MAX)});
    }
    writer_close_list(w);
}

static void write_layout(struct writer *w, struct statement *s)
{
    struct csv_table *t = &s->table;
    struct fault ignored; /* reported when the rows are validated */

    writer_put_text(w, "separator",
                    t->separator == '\t' ? slice_of("tab") : (struct slice){&t->separator, 1});
    writer_put_u64(w, "header_line", t->header.line);
    write_cells(w, "columns", &t->header, t->header.n_cells);
    writer_key(w, "rows");
    writer_open_list(w);
    for (int i = 0; i < PREVIEW_ROWS && csv_table_next(t, &ignored) == 1; i++) {
        writer_open_map(w);
        writer_put_u64(w, "line", t->row.line);
        write_cells(w, "cells", &t->row, t->header.n_cells);
        writer_close_map(w);
    }
    writer_close_list(w);
    writer_put_string(w, "encoding", csv_reader_encoding(t->reader));
    writer_put_string(w, "by", s->by_round ? "round" : "transaction");
    writer_key(w, "mapping");
    writer_open_map(w);
    for (enum column c = 0; c < COLUMNS; c++) {
        if (s->columns[c] != CSV_NO_COLUMN && !t->in_doubt[s->columns[c]]) {
            writer_put_text(w, s->settings.columns[c].field, t->header.cells[s->columns[c]]);
        }
    }
    writer_close_map(w);
}

/* Looks through the whole file for what else the next attempt must settle. */
static void write_causes(struct writer *w, struct statement *s, const struct csv_causes *causes)
{
    struct csv_table *t = &s->table;
    const struct csv_cause *cause;
    struct fault unreadable;

    if (csv_table_rewind(t, &unreadable) == 0 &&
        csv_defer_unread(t, s->columns[s->by_round ? COLUMN_ROUND : COLUMN_ID], NULL,
                         &unreadable) >= 0) {
        csv_survey(t, !s->settings.amount_scale_given && s->columns[COLUMN_UNIT] == CSV_NO_COLUMN);
    }
    writer_key(w, "causes");
    writer_open_list(w);
    for (size_t i = 0; (cause = csv_cause_at(causes, i)) != NULL; i++) {
        writer_open_map(w);
        writer_put_string(w, "detail", cause->fault.text);
        writer_put_given(w, "option", slice_of(cause->option));
        writer_close_map(w);
    }
    writer_close_list(w);
}

static void write_preview(struct writer *w, struct statement *s, const struct csv_causes *causes)
{
    struct fault fault = {""};
    struct item item;
    const bool is_mapped = statement_map(s, &fault) == 0;

    write_layout(w, s);
    bool valid =
        is_mapped && csv_causes_count(causes) == 0 && csv_table_rewind(&s->table, &fault) == 0;

    for (int i = 0; valid && i < PREVIEW_ROWS; i++) {
        valid = statement_next(s, &item, &fault) >= 0;
    }
    if (!valid) {
        const struct csv_cause *first = csv_cause_at(causes, 0);

        writer_put_string(w, "error", first != NULL ? first->fault.text : fault.text);
    }
    if (s->guessed_zone) {
        writer_put_bool(w, "local_times", true);
    }
    if (is_mapped && !valid && csv_causes_count(causes) > 0) {
        write_causes(w, s, causes);
    }
    statement_write_unread(s, w);
}

int reconcile_preview(const struct reconcile_request *request)
{
    struct csv_causes causes = {0};
    struct statement s;
    struct fault fault;
    int rc = statement_open(&s, request, &causes, &fault);

    if (rc == 0) {
        write_preview(request->w, &s, &causes);
    } else {
        rc = problem_of_file(request->problem, "", &fault);
    }
    statement_close(&s);
    bytes_release(&causes.list);
    return rc;
}
