/* florinctl payments: follows the pages of the list of payments, and prints or saves the rows.
 *
 * Nothing is printed, and no file gets its name, until the last page has arrived, so a failed
 * search cannot pass for a day with fewer payments. JSON and CSV wait in a file meanwhile, so that
 * memory does not grow with the period. */
#include <errno.h>
#include <strings.h>
#include <time.h>
#include <unistd.h>

#include "statemachine/files/csv_cell.h"
#include "cluster-config/ctl/cli/period.h"
#include "cluster-config/ctl/client/pager.h"
#include "statemachine/base/zone.h"

enum { DATE_SIZE = sizeof "YYYY-MM-DD", PAGE_ROWS = 1000 };

enum format { FORMAT_TABLE, FORMAT_JSON, FORMAT_CSV, FORMATS };

static const char *const format_names[FORMATS] = {"table", "json", "csv"};

static const char *const csv_columns[] = {
    "at",        "type",    "outcome",  "id",        "original", "player", "gateway", "currency",
    "requested", "paid_in", "paid_out", "principal", "shard",    "seq",    NULL};

static const char *const table_columns[] = {"at",      "type",     "outcome",   "id",
                                            "player",  "gateway",  "currency",  "requested",
                                            "paid_in", "paid_out", "principal", NULL};

struct listing {
    struct ctl *ctl;
    char path[CTL_PATH_MAX];
    enum format format;
    size_t n_rows;
    json_t *table; /* the rows of FORMAT_TABLE */
    FILE *spool;   /* the text of the other formats; errors show in ferror */
};

static enum format format_named(const char *name)
{
    enum format format = 0;

    while (format < FORMATS && strcasecmp(name, format_names[format]) != 0) {
        format++;
    }
    return format;
}

static int choose_format(struct listing *l, const char *file)
{
    const char *name = ctl_json_is_format(l->ctl, file) ? "json" : ctl_option(l->ctl, "format");
    const char *extension = file == NULL ? NULL : strrchr(file, '.');

    l->format = extension == NULL ? FORMAT_TABLE : format_named(extension + 1);
    if (name != NULL && (l->format = format_named(name)) == FORMATS) {
        return ctl_fail(CTL_USAGE, "--format is \"%s\"; expected table, json or csv", name);
    }
    if (file != NULL && l->format != FORMAT_JSON && l->format != FORMAT_CSV) {
        return ctl_fail(CTL_USAGE, "--output writes json or csv: use one as the file's extension "
                                   "or as --format");
    }
    return CTL_OK;
}

static int find_today(const char *tz, char date[static DATE_SIZE])
{
    struct zone *zone = zone_open(slice_of(tz != NULL ? tz : "UTC"));

    if (zone == NULL) {
        return ctl_fail(CTL_USAGE, "--tz is \"%s\"; expected a time zone such as Europe/Malta", tz);
    }
    const time_t midnight = zone_day(zone, (int64_t)time(NULL) * 1000) * (ZONE_DAY_MS / 1000);

    strftime(date, DATE_SIZE, "%Y-%m-%d", gmtime_r(&midnight, &(struct tm){0}));
    zone_close(zone);
    return CTL_OK;
}

static int build_path(struct listing *l)
{
    static const char *const passed_on[] = {"tz",      "type",     "gateway",
                                            "outcome", "currency", "segment"};
    const struct ctl *ctl = l->ctl;
    struct ctl_period period;
    char today[DATE_SIZE];

    if (ctl_period_read(ctl, &period) != CTL_OK) {
        return CTL_USAGE;
    }
    if (period.from == NULL && period.to != NULL) {
        return ctl_fail(CTL_USAGE, "--to needs --from");
    }
    if (period.from == NULL && find_today(ctl_option(ctl, "tz"), today) != CTL_OK) {
        return CTL_USAGE;
    }
    snprintf(l->path, sizeof l->path, "/v1/payments?limit=%d", PAGE_ROWS);
    ctl_path_add(l->path, sizeof l->path, "from", period.from != NULL ? period.from : today);
    ctl_path_add(l->path, sizeof l->path, "to", period.to);
    ctl_path_add(l->path, sizeof l->path, "min_amount", ctl_option(ctl, "min-amount"));
    ctl_path_add(l->path, sizeof l->path, "max_amount", ctl_option(ctl, "max-amount"));
    if (ctl_option_at(ctl, "exclude-segment", 1) != NULL) {
        return ctl_fail(CTL_USAGE, "give --exclude-segment only once; it takes a list with commas");
    }
    ctl_path_add(l->path, sizeof l->path, "exclude_segment", ctl_option(ctl, "exclude-segment"));
    for (size_t i = 0; i < sizeof passed_on / sizeof *passed_on; i++) {
        /* If only the last value counted, the list would lack the rows of the others. */
        if (ctl_option_at(ctl, passed_on[i], 1) != NULL) {
            return ctl_fail(CTL_USAGE,
                            "give --%s only once; --type and --segment take a list with commas",
                            passed_on[i]);
        }
        ctl_path_add_option(ctl, l->path, passed_on[i]);
    }
    /* The other half is for the cursor. */
    return strlen(l->path) <= CTL_PATH_MAX / 2
               ? CTL_OK
               : ctl_fail(CTL_USAGE, "the options exceed %d bytes when URL-encoded",
                          CTL_PATH_MAX / 2);
}

/* Without a row, this writes the header. No amount has a sign, so amounts can pass as text. */
static void write_csv_line(FILE *out, const json_t *row)
{
    struct bytes line = {0};

    for (const char *const *column = csv_columns; *column != NULL; column++) {
        if (json_is_integer(json_object_get(row, *column))) {
            bytes_append_decimal(&line, (uint64_t)ctl_number(row, *column));
        } else {
            csv_cell_append(&line, slice_of(row == NULL ? *column : ctl_text(row, *column)));
        }
        if (column[1] != NULL) {
            bytes_append_u8(&line, ',');
        }
    }
    bytes_append(&line, "\r\n", 2);
    fwrite(line.base, 1, line.len, out);
    bytes_release(&line);
}

static void add_row(struct listing *l, json_t *row)
{
    if (l->format == FORMAT_TABLE) {
        json_array_append(l->table, row);
    } else if (l->format == FORMAT_CSV) {
        write_csv_line(l->spool, row);
    } else {
        fputs(l->n_rows == 0 ? "\n  " : ",\n  ", l->spool);
        json_dumpf(row, l->spool, JSON_ENSURE_ASCII); /* which a terminal cannot misread */
    }
    l->n_rows++;
}

static int read_pages(struct listing *l)
{
    struct ctl_pager pager = {.path = l->path, .cursor = "after", .member = "payments"};
    struct ctl_progress progress = {0};

    while (ctl_pager_next(l->ctl, &pager)) {
        for (size_t i = 0; i < json_array_size(pager.rows); i++) {
            add_row(l, json_array_get(pager.rows, i));
        }
        if (pager.next != NULL) {
            ctl_progress(&progress, "searched back to %s; payments so far: %zu",
                         ctl_text(pager.reply.body, "searched_to"), l->n_rows);
        }
    }
    ctl_progress_end(&progress);
    int rc = ctl_pager_end(&pager);

    /* A note among the rows would break programs that read them. */
    return rc == CTL_OK && l->n_rows == 0 ? ctl_fail(CTL_OK, "no payment matches") : rc;
}

static int show_table(struct listing *l)
{
    l->table = json_array();
    int rc = read_pages(l);

    if (rc == CTL_OK && l->n_rows > 0) {
        rc = ctl_show_rows(l->table, table_columns);
    }
    json_decref(l->table);
    return rc;
}

static int fail_to_write(void)
{
    return ctl_fail(CTL_UNAVAILABLE, "cannot write the payments: %s", strerror(errno));
}

static int fill_spool(struct listing *l)
{
    if (l->format == FORMAT_JSON) {
        fputs("{\"payments\": [", l->spool);
    } else {
        fputs(ctl_flag(l->ctl, "bom") ? CSV_BOM : "", l->spool);
        write_csv_line(l->spool, NULL);
    }
    int rc = read_pages(l);

    if (rc != CTL_OK) {
        return rc;
    }
    fputs(l->format == FORMAT_JSON ? "\n]}\n" : "", l->spool);
    return fflush(l->spool) != 0 || ferror(l->spool) ? fail_to_write() : CTL_OK;
}

static int copy_to_stdout(FILE *spool)
{
    char buffer[1 << 16];
    size_t n;

    rewind(spool);
    do {
        n = fread(buffer, 1, sizeof buffer, spool);
    } while (n > 0 && fwrite(buffer, 1, n, stdout) == n);
    return fflush(stdout) != 0 || ferror(stdout) || ferror(spool) ? fail_to_write() : CTL_OK;
}

static int print(struct listing *l)
{
    if ((l->spool = tmpfile()) == NULL) {
        return fail_to_write();
    }
    int rc = fill_spool(l);

    if (rc == CTL_OK) {
        rc = copy_to_stdout(l->spool);
    }
    fclose(l->spool);
    return rc;
}

static int save(struct listing *l, const char *file)
{
    const bool force = l->ctl->options.force;
    struct ctl_partial partial;
    struct fault fault;

    if (!force && access(file, F_OK) == 0) {
        return ctl_fail(CTL_USAGE, "%s exists; choose another name or add --force", file);
    }
    if (ctl_partial_begin(&partial, file, &fault) != 0) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    l->spool = fopen(partial.path, "w");
    int rc = l->spool != NULL ? fill_spool(l) : fail_to_write();

    if (l->spool != NULL && fclose(l->spool) != 0 && rc == CTL_OK) {
        rc = fail_to_write();
    }
    if (rc != CTL_OK) {
        ctl_partial_drop(&partial);
        return rc;
    }
    rc = ctl_partial_end(&partial, file, force, &fault);
    if (rc != CTL_OK) {
        return ctl_fail(rc, "%s", fault.text);
    }
    ctl_say(l->ctl, "wrote %zu payment%s to %s", l->n_rows, l->n_rows == 1 ? "" : "s", file);
    return CTL_OK;
}

static int list_payments(struct ctl *ctl, char **args, int n_args)
{
    const char *file = ctl_output_file(ctl);
    struct listing l = {.ctl = ctl};

    (void)args;
    (void)n_args;
    if (choose_format(&l, file) != CTL_OK || build_path(&l) != CTL_OK) {
        return CTL_USAGE;
    }
    if (file != NULL) {
        return save(&l, file);
    }
    return l.format == FORMAT_TABLE ? show_table(&l) : print(&l);
}

const struct ctl_command ctl_payment_list_commands[] = {
    {"payments",
     "[--from TIME] [--to TIME] [--month YYYY-MM] [--tz ZONE] [--type LIST] [--gateway ID] "
     "[--outcome applied|rejected] [--currency CODE] [--min-amount AMOUNT] [--max-amount AMOUNT] "
     "[--segment LIST] [--exclude-segment LIST] [--format table|json|csv] [--bom] [--output FILE] "
     "[--force]",
     0, 0, CTL_PLATFORM, list_payments,
     "List or save the payments of all players, newest first. TIME is an RFC 3339 time, or a date "
     "in --tz (default UTC), and is inclusive. The default period is today. Segments count as in "
     "reports. --type has some of "
     "deposit, unallocated, withdrawal, withdrawal_confirm, withdrawal_cancel, withdrawal_return, "
     "refund, chargeback, reversal and correction, separated by commas. The search reads every "
     "ledger entry of the period, and writes nothing unless it reaches the end. --output takes the "
     "format from the file's extension. --bom starts a CSV with the byte order mark that Excel "
     "needs for UTF-8.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
