/* Prints the result of a reconciliation, saved or not, for a person; result.h has the contract.
 *
 * A new reconciliation and a saved one are printed here, so that both read alike. A list of
 * differences may be incomplete, and must not pass for the whole, so a line below such a list says
 * how to get the rest. The exit code of result_show says only whether printing worked, and not
 * whether the statement agrees with the ledger.
 *
 * A file for --output appears only when it is complete, and replaces another file only with
 * --force. result_choose_format checks that early, so that a long comparison is not made in
 * vain. */
#include "cluster-config/ctl/files/result.h"

#include <strings.h>
#include <unistd.h>

#include "cluster-config/ctl/base/escape.h"

static bool is_saved(const json_t *result)
{
    return json_object_get(result, "saved_at") != NULL;
}

static void show_differences(const json_t *result)
{
    static const char *const of_transactions[] = {
        "number",   "kind",        "line",          "seq",    "id",          "type", "player",
        "currency", "file_amount", "ledger_amount", "detail", "resolved_by", "note", NULL};
    static const char *const of_rounds[] = {"number",      "kind",     "line",       "seq",
                                            "round",       "player",   "currency",   "file_bet",
                                            "ledger_bet",  "file_win", "ledger_win", "detail",
                                            "resolved_by", "note",     NULL};
    const json_t *differences = json_object_get(result, "differences");
    const char *const *all =
        strcmp(ctl_text(result, "by"), "round") == 0 ? of_rounds : of_transactions;
    const char *columns[sizeof of_rounds / sizeof *of_rounds] = {NULL};

    if (json_array_size(differences) == 0) {
        return;
    }
    /* The first column and the last two are those of a saved result. */
    for (size_t i = !is_saved(result), n = 0; all[i + (is_saved(result) ? 0 : 2)] != NULL; i++) {
        columns[n++] = all[i];
    }
    ctl_show_rows(differences, columns);
    if (ctl_number(result, "next") != 0) {
        puts("`florinctl reconciliation show` lists the other saved differences.");
    }
    if (json_is_true(json_object_get(result, "truncated"))) {
        puts(is_saved(result)
                 ? "There are more differences than were saved. Reconcile shorter periods."
                 : "There are more differences; --format csv lists them all.");
    }
    putchar('\n');
}

void result_show_progress(const struct ctl *ctl, const json_t *result)
{
    ctl_say(ctl, "Reconciliation %s, saved by %s at %s: %lld open, %lld resolved (status: %s).",
            ctl_text(result, "id"), ctl_text(result, "saved_by"), ctl_text(result, "saved_at"),
            ctl_number(result, "open"), ctl_number(result, "resolved"), ctl_text(result, "status"));
}

static bool has_differences(const json_t *result)
{
    return json_array_size(json_object_get(result, "differences")) > 0 ||
           json_is_true(json_object_get(result, "truncated")) || ctl_number(result, "open") > 0 ||
           ctl_number(result, "resolved") > 0;
}

static void show_verdict(const json_t *result)
{
    static const char *const notes[] = {"note", "columns_note"};

    for (size_t i = 0; i < sizeof notes / sizeof *notes; i++) {
        if (json_object_get(result, notes[i]) != NULL) { /* ctl_say would cut a list of columns */
            putchar('\n');
            escape_print_line(stdout, "", slice_of(ctl_text(result, notes[i])));
        }
    }
    if (json_is_true(json_object_get(result, "agrees"))) {
        puts("\nThe statement and the ledger agree.");
    } else {
        puts(has_differences(result) ? "\nThe statement and the ledger differ."
                                     : "\nThe result is incomplete.");
    }
}

int result_show(const struct ctl *ctl, const json_t *result)
{
    static const char *const totals[] = {"currency",   "file",    "ledger",
                                         "net_effect", "cut_off", NULL};
    static const char *const skipped[] = {"category", "rows", "currency", "amount", NULL};

    show_differences(result);
    ctl_say(ctl, "Period: from %s until %s", ctl_text_or(result, "period_start", "the first entry"),
            ctl_text_or(result, "period_end", is_saved(result) ? "the comparison" : "now"));
    printf("Rows: %lld read, %lld outside the period, %lld skipped (titles, totals and ignored "
           "types)\n\n",
           ctl_number(result, "rows"), ctl_number(result, "outside_period"),
           ctl_number(result, "skipped"));
    if (json_array_size(json_object_get(result, "skipped_categories")) > 0) {
        ctl_show_rows(json_object_get(result, "skipped_categories"), skipped);
        putchar('\n');
    }
    ctl_show_fields(json_object_get(result, "summary"));
    puts("\nNet movement to players:");
    int rc = ctl_show_rows(json_object_get(result, "currencies"), totals);
    if (json_object_get(result, "warning") != NULL) {
        ctl_fail(CTL_OK, "warning: %s", ctl_text(result, "warning"));
    }
    show_verdict(result);
    if (is_saved(result)) {
        result_show_progress(ctl, result);
    }
    if (json_is_true(json_object_get(result, "replayed"))) {
        puts("This is the earlier result. To compare with today's ledger, save under a new id.");
    }
    return rc;
}

int result_choose_format(const struct ctl *ctl, const char **format)
{
    const char *file = ctl_output_file(ctl);
    const char *extension = file != NULL ? strrchr(file, '.') : NULL;

    if (*format == NULL && extension != NULL) {
        *format = strcasecmp(extension, ".xlsx") == 0  ? "xlsx"
                  : strcasecmp(extension, ".csv") == 0 ? "csv"
                                                       : NULL;
    }
    if (file != NULL && (!result_is_file(*format) || ctl_flag(ctl, "preview"))) {
        return ctl_fail(CTL_USAGE, "--output writes the differences as csv or xlsx: use one as "
                                   "the file's extension or as --format");
    }
    if (file != NULL && !ctl->options.force && access(file, F_OK) == 0) {
        return ctl_fail(CTL_USAGE, "%s exists; choose another name or add --force", file);
    }
    if (file == NULL && *format != NULL && strcmp(*format, "xlsx") == 0 && isatty(STDOUT_FILENO)) {
        return ctl_fail(CTL_USAGE, "xlsx is a binary format: add --output FILE.xlsx");
    }
    return CTL_OK;
}

bool result_is_file(const char *format)
{
    return format != NULL && (strcmp(format, "csv") == 0 || strcmp(format, "xlsx") == 0);
}

static int copy(FILE *from, FILE *to)
{
    int c;

    while (to != NULL && (c = getc(from)) != EOF) {
        putc(c, to);
    }
    return to == NULL || ferror(from) || fflush(to) != 0 || ferror(to)
               ? ctl_fail(CTL_UNAVAILABLE, "the output could not be written")
               : CTL_OK;
}

int result_write_file(const struct ctl *ctl, FILE *body)
{
    const char *file = ctl_output_file(ctl);
    struct ctl_partial partial;
    struct fault fault;

    if (file == NULL) {
        return copy(body, stdout);
    }
    if (ctl_partial_begin(&partial, file, &fault) != 0) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    FILE *to = fopen(partial.path, "we");
    int rc = copy(body, to);

    if (to != NULL) {
        fclose(to);
    }
    if (rc != CTL_OK) {
        ctl_partial_drop(&partial);
        return rc;
    }
    rc = ctl_partial_end(&partial, file, ctl->options.force, &fault);
    if (rc != CTL_OK) {
        return ctl_fail(rc, "%s", fault.text);
    }
    ctl_say(ctl, "wrote %s", file);
    return CTL_OK;
}
