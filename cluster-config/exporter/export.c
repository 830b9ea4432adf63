/* `florinctl export` gives auditors and data warehouses a copy of the ledger. This file has the
 * command, and its CSV and JSON Lines output.
 *
 * Each shard's entries are written in order and without a gap, and only after their hash chain has
 * been verified (feed.c). The entries of different shards have no common order. A file appears only
 * when it is complete, so that a failed export cannot pass for a shorter ledger. Standard output is
 * written page by page, so its reader must check the exit code.
 *
 * The chain shows that the entries belong together. It does not show that the balances are right,
 * which is the job of `florinctl verify`. In CSV, text that a spreadsheet would take for a formula
 * gets a leading apostrophe (csv_cell.h), whereas JSON Lines has the text as stored. The columns of
 * --details are opt-in, because programs load the other columns by position. */
#include "cluster-config/exporter/export.h"

#include <errno.h>
#include <strings.h>
#include <unistd.h>

#include "statemachine/files/csv_cell.h"
#include "cluster-config/ctl/base/json_text.h"

static void append_cells(const struct export_feed *feed, struct bytes *out,
                         const struct members *entry, const struct export_column *c,
                         const char *end, struct bytes *scratch)
{
    for (; c->name != NULL; c++) {
        struct slice value =
            entry != NULL ? export_value(feed, entry, c->name, scratch) : slice_of(c->name);

        if (value.len == 0 || strcmp(c->sql_type, "numeric") == 0) {
            bytes_append(out, value.base, value.len);
        } else {
            csv_cell_append(out, value);
        }
        if (c[1].name != NULL) {
            bytes_append_u8(out, ',');
        }
    }
    bytes_append(out, end, strlen(end));
}

/* Appends the header if `entry` is NULL. The details are opt-in, because programs load the released
 * columns by position. */
static void append_csv(const struct export_feed *feed, struct bytes *out,
                       const struct members *entry, struct bytes *scratch)
{
    bool details = ctl_flag(feed->ctl, "details");

    append_cells(feed, out, entry, export_entry_columns, details ? "," : "\r\n", scratch);
    if (details) {
        append_cells(feed, out, entry, export_detail_columns, "\r\n", scratch);
    }
}

static void append_line(const struct export_feed *feed, struct bytes *out,
                        const struct value *entry)
{
    if (feed->n_shards > 1) {
        json_text_append_with(out, entry, "shard", feed->current->shard);
    } else {
        json_text_append(out, entry);
    }
    bytes_append_u8(out, '\n');
}

static int flush(int fd, struct bytes *text)
{
    for (size_t done = 0; done < text->len;) {
        ssize_t n = write(fd, text->base + done, text->len - done);

        if (n < 0) {
            return ctl_fail(CTL_UNAVAILABLE, "cannot write the export: %s", strerror(errno));
        }
        done += (size_t)n;
    }
    bytes_clear(text);
    return CTL_OK;
}

static int write_entries(struct export_feed *feed, bool as_csv, int fd)
{
    struct bytes text = {0}, scratch = {0};
    struct ctl_progress progress = {0};
    struct chain_page page = {0};
    struct members members;
    int rc;

    if (as_csv) {
        bytes_append(&text, CSV_BOM, ctl_flag(feed->ctl, "bom") ? strlen(CSV_BOM) : 0);
        append_csv(feed, &text, NULL, &scratch);
    }
    while ((rc = flush(fd, &text)) == CTL_OK && (rc = export_feed_next(feed, &page)) == CTL_OK &&
           !feed->has_ended) {
        const struct value *entry = page.first;

        for (size_t i = 0; i < page.n; i++, entry = entry->next) {
            if (as_csv) {
                members_init(&members, entry);
                append_csv(feed, &text, &members, &scratch);
            } else {
                append_line(feed, &text, entry);
            }
        }
        if (fd != STDOUT_FILENO) {
            ctl_progress(&progress, "exported up to seq %llu",
                         (unsigned long long)feed->current->position.seq);
        }
    }
    ctl_progress_end(&progress);
    chain_page_release(&page);
    bytes_release(&text);
    bytes_release(&scratch);
    return rc;
}

/* The file appears only when it is complete. */
static int write_file(struct export_feed *feed, bool as_csv, const char *path)
{
    bool force = feed->ctl->options.force;
    struct ctl_partial partial;
    struct fault fault;

    if (!force && access(path, F_OK) == 0) {
        return ctl_fail(CTL_USAGE, "%s exists; --force replaces it", path);
    }
    if (ctl_partial_begin(&partial, path, &fault) != 0) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    int rc = write_entries(feed, as_csv, partial.fd);
    if (rc != CTL_OK) {
        ctl_partial_drop(&partial);
        return rc;
    }
    rc = ctl_partial_end(&partial, path, force, &fault);
    return rc == CTL_OK ? rc : ctl_fail(rc, "%s", fault.text);
}

static bool has_extension(const char *path, const char *wanted)
{
    const char *extension = path != NULL ? strrchr(path, '.') : NULL;

    return extension != NULL && strcasecmp(extension, wanted) == 0;
}

static const char *format_of(const struct ctl *ctl, const char *path)
{
    if (ctl_flag(ctl, "format")) {
        return ctl_option(ctl, "format");
    }
    if (ctl_json_is_format(ctl, path) || has_extension(path, ".jsonl") ||
        has_extension(path, ".ndjson")) {
        return "jsonl";
    }
    /* Excel refuses to open a CSV file with this name. */
    return has_extension(path, ".xlsx") ? "xlsx" : "csv";
}

static int export_ledger(struct ctl *ctl, char **args, int n_args)
{
    const char *url = ctl_option(ctl, "postgres"),
               *path = n_args == 1 ? args[0] : ctl_option(ctl, "output");
    const char *format = format_of(ctl, path);
    bool as_csv = strcasecmp(format, "csv") == 0;
    struct export_feed feed;

    if (path != NULL && strcmp(path, "-") == 0) {
        path = NULL;
    }
    if (!as_csv && strcasecmp(format, "jsonl") != 0) {
        return ctl_fail(CTL_USAGE, "the format is \"%s\"; expected csv or jsonl", format);
    }
    if (url != NULL && (path != NULL || ctl_flag(ctl, "format"))) {
        return ctl_fail(CTL_USAGE, "--postgres cannot be combined with a file or --format");
    }
    if (url == NULL && ctl_flag(ctl, "schema")) {
        return ctl_fail(CTL_USAGE, "--schema needs --postgres");
    }
    if (ctl_flag(ctl, "totals") &&
        (url == NULL || ctl_flag(ctl, "from") || ctl_flag(ctl, "to") || ctl_flag(ctl, "month"))) {
        return ctl_fail(CTL_USAGE, "--totals needs --postgres, and covers the whole ledger");
    }
    if (ctl_flag(ctl, "metrics-file") && (url == NULL || !ctl_flag(ctl, "follow"))) {
        return ctl_fail(CTL_USAGE, "--metrics-file needs --postgres and --follow");
    }
    if (ctl_flag(ctl, "follow") &&
        (path != NULL || ctl_flag(ctl, "to") || ctl_flag(ctl, "month"))) {
        return ctl_fail(
            CTL_USAGE,
            "--follow has no end, so it cannot be combined with a file, --month or --to");
    }
    int rc = export_feed_open(&feed, ctl);
    if (rc != CTL_OK) {
        return rc;
    }
    if (url != NULL) {
        rc = export_metrics_open(&feed);
        return rc == CTL_OK ? export_to_postgres(&feed, url) : rc;
    }
    return path != NULL ? write_file(&feed, as_csv, path)
                        : write_entries(&feed, as_csv, STDOUT_FILENO);
}

const struct ctl_command ctl_export_commands[] = {
    {"export",
     "[FILE | --output FILE] [--month YYYY-MM] [--from START] [--to END] [--tz ZONE] "
     "[--format csv|jsonl] [--bom] [--details] [--force] [--postgres URL] [--schema NAME] "
     "[--totals] [--follow] [--metrics-file FILE]",
     0, 1, CTL_PLATFORM, export_ledger,
     "Write ledger entries to standard output, FILE or PostgreSQL, verifying the hash chain. START "
     "and END are seqs or dates, both inclusive. A PostgreSQL export resumes where it stopped, in "
     "the schema `florin` by default. --totals keeps sums and labels there instead of entries. "
     "--follow keeps exporting new entries. --details adds the CSV "
     "columns of approvals, categories, merges and bonuses. With --postgres and --follow, "
     "--metrics-file writes the position for Prometheus's node exporter.",
     .shards = CTL_ONE_SHARD},
    {0},
};
