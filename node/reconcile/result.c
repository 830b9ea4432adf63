/* Counts a reconciliation's findings, sums them by currency, and writes the result.
 *
 * The differences pass through a sorter, and come out in the order of the statement's lines. Those
 * that only the ledger has come last, by seq. The counts and totals always cover every finding. A
 * CSV file lists every difference; other results list them up to a limit, and then say `truncated`.
 *
 * A result `agrees` only if every finding is a match, so even a transaction at the period's edge
 * (cut_off) prevents agreement. A statement that lies wholly outside the period does not agree
 * either, although no difference is found. Nor does one that has no row of this merchant, or an
 * unread column. A CSV file then ends with a row that says so, so that an empty file always means
 * agreement. */
#include "node/reconcile/run.h"

#include "api/codec/time.h"
#include "statemachine/files/scratch.h"
#include "statemachine/types/staff/reconciliation.h"

/* Returns the currency's totals, and adds them if they are new. The result is valid until the next
 * call. Returns NULL with the problem set. */
static struct currency_total *total_of(struct run *run, const char *code)
{
    struct currency_total *t = run->totals, *end = t + run->n_totals;

    while (t < end && strcmp(t->code, code) < 0) {
        t++;
    }
    if (t < end && strcmp(t->code, code) == 0) {
        return t;
    }
    if (run->n_totals == RUN_CURRENCIES_MAX) {
        problem_set(run->request->problem, PROBLEM_MALFORMED,
                    "more than %d currencies; check currency_column (--map currency=COLUMN)",
                    RUN_CURRENCIES_MAX);
        return NULL;
    }
    int scale = run->request->ledger->scale(run->request->ledger, slice_of(code));
    if (scale < 0) {
        return NULL;
    }
    memmove(t + 1, t, (size_t)(end - t) * sizeof *t);
    run->n_totals++;
    *t = (struct currency_total){.scale = (unsigned)scale};
    snprintf(t->code, sizeof t->code, "%s", code);
    return t;
}

static int add_side(struct run *run, const struct side *s, enum finding finding, unsigned *scale)
{
    if (s == NULL) {
        return 0;
    }
    struct currency_total *t = total_of(run, s->item.currency);
    if (t == NULL) {
        return -1;
    }
    *(s->item.in_file ? &t->file : &t->ledger) += s->inside.net;
    if (finding == CUT_OFF) {
        t->cut_off += s->item.in_file ? s->inside.net : -s->inside.net;
    }
    *scale = t->scale;
    return 0;
}

int result_add(struct run *run, const struct comparison *c)
{
    unsigned scale = 0;

    if (add_side(run, c->file, c->finding, &scale) != 0 ||
        add_side(run, c->ledger, c->finding, &scale) != 0) {
        return -1;
    }
    run->counts[c->finding]++;
    run->has_compared_row |= c->file != NULL;
    if (c->finding == MATCHED) {
        return 0;
    }
    struct comparison hinted = *c;

    if (settles_find(run, &hinted) != 0) {
        return -1;
    }
    bytes_clear(&run->buffer);
    sorter_append_number(&run->buffer, c->file != NULL ? c->file->item.position : UINT64_MAX);
    sorter_append_number(&run->buffer, c->ledger != NULL ? c->ledger->item.position : 0);
    difference_render(run, &hinted, scale, &run->buffer);
    return sorter_add(run->differences, &run->buffer, &run->fault) == 0 ? 0
                                                                        : run_storage_failed(run);
}

static int next_difference(struct run *run, struct slice *rendered)
{
    struct cursor in;
    int rc = sorter_next(run->differences, &in, &run->fault);

    if (rc == 1) {
        cursor_take(&in, 2 * sizeof(uint64_t));
        *rendered = (struct slice){(const char *)in.at, in.left};
    }
    return rc;
}

/* `gap` says what was not compared, or is empty. */
static int write_csv(struct run *run, const char *gap)
{
    uint64_t size = 0;
    int rc = 1;

    bytes_clear(&run->buffer);
    difference_csv_header(run, &run->buffer);
    struct slice row = {(const char *)run->buffer.base, run->buffer.len};
    while (rc == 1) {
        rc = scratch_write(run->request->csv, &size, row, &run->fault) == 0
                 ? next_difference(run, &row)
                 : -1;
        if (rc == 1 && run->request->n_differences != NULL) {
            ++*run->request->n_differences;
        }
    }
    if (rc == 0 && gap[0] != '\0') {
        bytes_clear(&run->buffer);
        difference_csv_gap(run, gap, &run->buffer);
        rc = scratch_write(run->request->csv, &size, slice_of_bytes(&run->buffer), &run->fault);
        if (run->request->n_differences != NULL) {
            ++*run->request->n_differences;
        }
    }
    return rc == 0 ? 0 : run_storage_failed(run);
}

static void write_bound(struct writer *w, const char *key, int64_t unix_ms)
{
    char text[TIME_TEXT_MAX];

    if (unix_ms > 0 && unix_ms < INT64_MAX) {
        time_render((uint64_t)unix_ms, text);
        writer_put_string(w, key, text);
    }
}

static void write_totals(const struct run *run, struct writer *w)
{
    char text[NANOS_TEXT_MAX];

    writer_key(w, "currencies");
    writer_open_list(w);
    for (const struct currency_total *t = run->totals; t < run->totals + run->n_totals; t++) {
        writer_open_map(w);
        writer_put_string(w, "currency", t->code);
        writer_put_string(w, "file", nanos_format(t->file, t->scale, text));
        writer_put_string(w, "ledger", nanos_format(t->ledger, t->scale, text));
        writer_put_string(w, "net_effect", nanos_format(t->file - t->ledger, t->scale, text));
        writer_put_string(w, "cut_off", nanos_format(t->cut_off, t->scale, text));
        writer_close_map(w);
    }
    writer_close_list(w);
}

/* Whether nothing was compared because the whole statement lies outside the period. That finds no
 * difference, but must not pass for agreement. */
static bool covers_another_period(const struct run *run)
{
    for (enum finding f = 0; f < FINDINGS; f++) {
        if (run->counts[f] > 0) {
            return false;
        }
    }
    return run->outside_period > 0 &&
           (run->statement.last_ms < run->from_ms || run->statement.first_ms >= run->to_ms);
}

/* Says why no row was compared, or returns "". */
static const char *note_of(const struct run *run)
{
    const struct statement *s = &run->statement;

    if (covers_another_period(run)) {
        return "The statement covers another period; check from, to and tz.";
    }
    return s->has_other_merchant && !s->has_own_merchant && !run->has_compared_row
               ? "Nothing was compared, because no row of the statement is for this gateway's "
                 "merchant account. Check the gateway and the file."
               : "";
}

static int list_differences(struct run *run, uint64_t limit)
{
    struct slice rendered;
    int rc = 0;

    for (uint64_t i = 0; i < limit && (rc = next_difference(run, &rendered)) == 1; i++) {
        if (run->request->kept != NULL) {
            blob_append(run->request->kept, rendered);
        } else {
            writer_written(run->request->w, rendered);
        }
    }
    return rc < 0 ? run_storage_failed(run) : 0;
}

/* Names an assumption about the file that may have caused false differences, or returns "". */
static const char *warning_of(const struct run *run)
{
    if (statement_guesses_zone(&run->statement)) {
        return "The column 'created' names no time zone and was read as UTC. If the report was "
               "made for another zone, set file_tz (--file-tz).";
    }
    if (statement_has_profile(&run->statement, "adyen") && run->counts[MISSING_IN_FILE] > 0) {
        return "Adyen's batches overlap in time, so what is missing in this file may be in another "
               "batch, or in the external settlement detail report. Join the period's files: see "
               "docs/integrating/reconciliation.md#join-adyens-batches.";
    }
    return "";
}

int result_write(struct run *run)
{
    const char *note = note_of(run);
    struct writer *w = run->request->w;
    uint64_t n_differences = 0, limit = run->request->kept != NULL ? SAVED_DIFFERENCES_MAX
                                                                   : run->statement.settings.limit;

    statement_describe_unread(&run->statement, run->request->unread);
    const char *unread = run->request->unread->len > 0 ? (char *)run->request->unread->base : "";

    if (run->request->csv != NULL) {
        return covers_another_period(run)
                   ? problem_set(run->request->problem, PROBLEM_MALFORMED, "%s", note)
                   : write_csv(run, unread[0] != '\0' ? unread : note);
    }
    writer_put_string(w, "by", run->statement.by_round ? "round" : "transaction");
    write_bound(w, "period_start", run->from_ms);
    write_bound(w, "period_end", run->to_ms);
    writer_put_u64(w, "rows", run->rows);
    writer_put_u64(w, "skipped", run->skipped);
    writer_put_u64(w, "outside_period", run->outside_period);
    writer_key(w, "summary");
    writer_open_map(w);
    for (enum finding f = 0; f < FINDINGS; f++) {
        if (f != CUT_OFF || run->counts[f] > 0) {
            writer_put_u64(w, finding_name(f), run->counts[f]);
        }
        n_differences += f != MATCHED ? run->counts[f] : 0;
    }
    writer_close_map(w);
    writer_put_bool(w, "agrees", n_differences == 0 && note[0] == '\0' && unread[0] == '\0');
    writer_put_given(w, "note", slice_of(note));
    writer_put_given(w, "warning", slice_of(warning_of(run)));
    writer_put_given(w, "columns_note", slice_of(unread));
    statement_write_unread(&run->statement, w);
    write_totals(run, w);
    if (skipped_write(run, w) != 0) {
        return -1;
    }
    writer_put_bool(w, "truncated", n_differences > limit);
    if (run->request->kept != NULL) {
        return list_differences(run, limit);
    }
    writer_key(w, "differences");
    writer_open_list(w);
    int rc = list_differences(run, limit);

    writer_close_list(w);
    return rc;
}
