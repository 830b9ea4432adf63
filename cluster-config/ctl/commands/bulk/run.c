/* Runs a bulk job, and shows or saves its result; run.h has the contract. The server adds the
 * results up, and reads a saved result again as a job's file (api/v1/bulk/file.c). */
#include "cluster-config/ctl/commands/bulk/run.h"

#include "cluster-config/ctl/cli/bulk_summary.h"
#include "cluster-config/ctl/client/pager.h"
#include "statemachine/files/csv_cell.h"

bool ctl_bulk_path(char path[static CTL_PATH_MAX], const char *id, const char *action)
{
    snprintf(path, CTL_PATH_MAX, "/v1/bulk-jobs/%s%s", id, action);
    return ctl_id_ok("job", id);
}

static const char *const columns[] = {"player", "id",      "currency",    "amount",    "state",
                                      "code",   "notices", "seq",         "available", "held",
                                      "bonus",  "debt",    "written_off", NULL};

constexpr int COLUMNS_OF_USER_TEXT = 2; /* the first ones, which a spreadsheet must not run */

static void append_text(struct bytes *csv, const char *text)
{
    bytes_append(csv, text, strlen(text));
}

/* A number, a word, or a list of words. */
static void append_value(struct bytes *csv, const json_t *value)
{
    if (json_is_integer(value)) {
        bytes_append_decimal(csv, (uint64_t)json_integer_value(value));
    } else if (json_is_string(value)) {
        append_text(csv, json_string_value(value));
    }
    for (size_t i = 0; i < json_array_size(value); i++) {
        const char *word = json_string_value(json_array_get(value, i));

        append_text(csv, i > 0 ? " " : "");
        append_text(csv, word != NULL ? word : "");
    }
}

/* Without a row, appends the header. */
static void append_row(struct bytes *csv, const json_t *row)
{
    for (size_t i = 0; columns[i] != NULL; i++) {
        append_text(csv, i > 0 ? "," : "");
        if (row == NULL) {
            append_text(csv, columns[i]);
        } else if (i < COLUMNS_OF_USER_TEXT) {
            csv_cell_append(csv, slice_of(ctl_text(row, columns[i])));
        } else {
            append_value(csv, json_object_get(row, columns[i]));
        }
    }
    append_text(csv, "\r\n");
}

static int save_rows(struct ctl *ctl, const char *id, const char *file)
{
    char path[CTL_PATH_MAX];
    struct ctl_pager pager = {.path = path, .cursor = "after", .member = "rows"};
    struct ctl_reply reply = {0};
    struct bytes csv = {0};
    struct fault fault;

    ctl_bulk_path(path, id, "/rows");
    int rc = ctl_pager_all(ctl, &pager, &reply);
    const json_t *rows = json_object_get(reply.body, "rows");

    append_text(&csv, CSV_BOM);
    append_row(&csv, NULL);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        append_row(&csv, json_array_get(rows, i));
    }
    if (rc == CTL_OK && ctl_replace_file(file, slice_of_bytes(&csv), 0600, &fault) != 0) {
        rc = ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    bytes_release(&csv);
    ctl_reply_release(&reply);
    return rc;
}

/* With `judges`, the exit code says whether rows are left for staff. */
static int show_job(struct ctl *ctl, const char *id, bool judges)
{
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];

    ctl->patient = true;
    int rc = ctl_bulk_path(path, id, "") ? ctl_call(ctl, path, NULL, &reply) : CTL_USAGE;
    const json_t *result = json_object_get(reply.body, "result");
    const json_int_t left = ctl_number(result, "refused") + ctl_number(result, "skipped");
    const json_int_t waiting = ctl_number(result, "waiting");

    ctl_print_bulk_summary(ctl, reply.body);
    rc = ctl_finish(ctl, rc, &reply);
    if (rc == CTL_OK && ctl_output_file(ctl) != NULL) {
        rc = save_rows(ctl, id, ctl_output_file(ctl));
    }
    if (rc == CTL_OK && judges && waiting > 0) {
        return ctl_fail(CTL_REFUSED,
                        "since a restore, %lld %s waiting; continue with: florinctl bulk resume %s "
                        "--reason TEXT\nWhile its shard reopens, a refused row stays waiting, and "
                        "that command's --dry-run shows the cause. See "
                        "docs/operating/bulk-jobs.md#after-a-restore",
                        (long long)waiting, waiting == 1 ? "row is" : "rows are", id);
    }
    return rc == CTL_OK && judges && left > 0
               ? ctl_fail(CTL_REFUSED,
                          "%lld %s not applied; list them with: florinctl bulk show %s "
                          "--output FILE",
                          (long long)left, left == 1 ? "row was" : "rows were", id)
               : rc;
}

int ctl_bulk_show(struct ctl *ctl, const char *id)
{
    return show_job(ctl, id, false);
}

int ctl_bulk_run(struct ctl *ctl, const char *id)
{
    struct ctl_progress progress = {0};
    char path[CTL_PATH_MAX];
    int rc = ctl_bulk_path(path, id, "/run") ? CTL_OK : CTL_USAGE;

    ctl->patient = true;
    for (bool is_finished = false; rc == CTL_OK && !is_finished;) {
        struct ctl_reply reply = {0};

        rc = ctl_call(ctl, path, json_object(), &reply);
        is_finished = ctl_text_is(reply.body, "status", "finished");
        if (rc == CTL_OK) {
            ctl_progress(&progress, "%lld of %lld rows",
                         (long long)ctl_number(reply.body, "rows_run"),
                         (long long)ctl_number(reply.body, "rows"));
        }
        ctl_reply_release(&reply);
    }
    ctl_progress_end(&progress);
    if (rc == CTL_UNAVAILABLE || rc == CTL_UNKNOWN) {
        return ctl_fail(CTL_UNKNOWN, "some rows may have run; continue with: florinctl bulk run %s",
                        id);
    }
    return rc == CTL_OK ? show_job(ctl, id, true) : rc;
}
