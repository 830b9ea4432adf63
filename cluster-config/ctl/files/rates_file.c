#include "cluster-config/ctl/files/rates_file.h"

#include <strings.h>

#include "statemachine/types/rate.h"

enum { DATE, CURRENCY, RATE, BASE, UNITS, COLUMNS };

static const char *const column_names[COLUMNS] = {
    "date|day|time period",
    "currency|currency code|quote|quote currency",
    "rate|exchange rate|obs value",
    "base|base currency|currency denom",
    "units|unit|amount|quantity|nominal",
};

struct rates_file {
    struct csv_table table;
    struct rates_options options;
    struct file_rates *out;
    int columns[COLUMNS];
    json_t *seen; /* each rate's text, by its rate_key */
};

/* The ledger's spelling of a code, or NULL. */
static const char *ledger_code(const struct rates_file *f, const char *code)
{
    const char *found = NULL;

    for (size_t i = 0; i < json_array_size(f->options.currencies); i++) {
        const char *own =
            json_string_value(json_object_get(json_array_get(f->options.currencies, i), "code"));

        if (own != NULL && (strcmp(own, code) == 0 || (!found && strcasecmp(own, code) == 0))) {
            found = own;
        }
    }
    return found;
}

static bool is_column(const void *context, struct slice name)
{
    for (int c = 0; c < COLUMNS; c++) {
        if (csv_name_in(name, column_names[c])) {
            return true;
        }
    }
    return ledger_code(context, name.base) != NULL;
}

static bool has_rate_rows(const struct rates_file *f)
{
    return f->columns[CURRENCY] != CSV_NO_COLUMN || f->columns[RATE] != CSV_NO_COLUMN;
}

static bool holds_rates(const struct rates_file *f, int column)
{
    return has_rate_rows(f) ? column == f->columns[RATE]
                            : column != f->columns[DATE] && column != f->columns[BASE];
}

static int find_columns(struct rates_file *f, struct fault *fault)
{
    struct csv_table *t = &f->table;

    for (int c = 0; c < COLUMNS; c++) {
        if (csv_table_find_first(t, column_names[c], &f->columns[c], fault) != 0 ||
            csv_table_check_rivals(t, f->columns[c], column_names[c], NULL, fault) != 0) {
            return -1;
        }
    }
    if (f->columns[DATE] == CSV_NO_COLUMN ||
        (f->columns[CURRENCY] == CSV_NO_COLUMN) != (f->columns[RATE] == CSV_NO_COLUMN)) {
        return csv_table_check_header(t, fault) != 0
                   ? -1
                   : fault_set(fault, "expected the columns date, currency and rate, or a column "
                                      "date and one for each currency");
    }
    t->dates.columns[f->columns[DATE]] = true;
    for (int i = 0; i < t->header.n_cells; i++) {
        t->amounts.columns[i] = holds_rates(f, i);
    }
    return 0;
}

static int read_day(struct rates_file *f, uint32_t *day, struct fault *fault)
{
    struct csv_date date;

    if (csv_date(&f->table, f->columns[DATE], &date, fault) != 0) {
        return -1;
    }
    if (date.ms < 0 || (date.absolute && date.ms % ZONE_DAY_MS != 0)) {
        return csv_cell_error(&f->table, f->columns[DATE], fault,
                              "has a time zone, which leaves the day in doubt; give only the date");
    }
    if (date.ms > f->options.csv.now_ms + RATE_DAYS_AHEAD_MAX * ZONE_DAY_MS) {
        return csv_cell_error(&f->table, f->columns[DATE], fault, "is more than %d days ahead",
                              RATE_DAYS_AHEAD_MAX);
    }
    *day = (uint32_t)(date.ms / ZONE_DAY_MS);
    return 0;
}

static int read_base(const struct rates_file *f, struct slice *base, struct fault *fault)
{
    const char *option = f->options.base, *cell = csv_text(&f->table, f->columns[BASE]).base;
    const char *name = option != NULL ? option : "EUR";

    if (f->columns[BASE] != CSV_NO_COLUMN && (option == NULL || cell[0] != '\0')) {
        if (ledger_code(f, cell) == NULL || (option != NULL && strcasecmp(option, cell) != 0)) {
            return csv_cell_error(&f->table, f->columns[BASE], fault, "%s",
                                  option != NULL ? "differs from --base, or is unknown"
                                                 : "is not a currency of the ledger");
        }
        name = cell;
    }
    if (ledger_code(f, name) == NULL) {
        return fault_set(fault,
                         "the ledger has no currency %.40s; create it, or name the base of these "
                         "rates with --base",
                         name);
    }
    *base = slice_of(ledger_code(f, name));
    return 0;
}

static int keep(struct rates_file *f, int column, const struct rate *rate, const char *value,
                struct fault *fault)
{
    char key[RATE_KEY_BYTES], date[RATE_DATE_LEN + 1];
    const char *earlier = json_string_value(json_object_get(f->seen, rate_key(rate, key).base));

    rate_date(rate->day, date);
    if (earlier != NULL) {
        return strcmp(earlier, value) == 0
                   ? 0
                   : csv_cell_error(&f->table, column, fault,
                                    "differs from an earlier rate of %s for %s, which is %s",
                                    rate->currency.base, date, earlier);
    }
    if (json_object_size(f->seen) == RATES_FILE_MAX) {
        return fault_set(fault, "the file has over %d rates; leave old ones out with --from",
                         RATES_FILE_MAX);
    }
    json_object_set_new(f->seen, key, json_string(value));
    if (json_object_get(f->out->by_base, rate->base.base) == NULL) {
        json_object_set_new(f->out->by_base, rate->base.base, json_array());
    }
    return json_array_append_new(
        json_object_get(f->out->by_base, rate->base.base),
        json_pack("{ss ss ss}", "date", date, "currency", rate->currency.base, "rate", value));
}

/* Reads the rate in one cell. Its currency is in the row, or else in the header. */
static int read_rate(struct rates_file *f, int column, struct fault *fault)
{
    struct csv_table *t = &f->table;
    const char *code =
        has_rate_rows(f) ? csv_text(t, f->columns[CURRENCY]).base : t->header.cells[column].base;
    char text[NANOS_TEXT_MAX];
    struct rate rate = {0};
    uint64_t units;
    nanos value;

    if (has_rate_rows(f) && !id_valid(slice_of(code))) {
        return csv_cell_error(t, f->columns[CURRENCY], fault, "is not a currency's code");
    }
    if (ledger_code(f, code) == NULL) {
        json_object_set_new(f->out->skipped, code[0] != '\0' ? code : "(unnamed)", json_true());
        return 0;
    }
    if (slice_number(csv_text(t, f->columns[UNITS]), &units) == 0 && units != 1) {
        return csv_cell_error(t, f->columns[UNITS], fault, "is not 1; give rates for one unit");
    }
    rate.currency = slice_of(ledger_code(f, code));
    if (read_day(f, &rate.day, fault) != 0 || read_base(f, &rate.base, fault) != 0 ||
        csv_amount(t, column, slice_of(""), NANOS_SCALE, &value, fault) != 0) {
        return -1;
    }
    if (decimal_parse(slice_of(nanos_format(value, 0, text)), &rate.value) != 0 ||
        !rate_value_valid(rate.value)) {
        return csv_cell_error(t, column, fault, "is not a rate; expected " RATE_RULE);
    }
    if (slice_equal(rate.currency, rate.base)) {
        return value == nanos_unit(0)
                   ? 0
                   : csv_cell_error(t, column, fault,
                                    "cannot be the price of 1 %s; name the base with --base", code);
    }
    return rate.day < f->options.from_day ? 0 : keep(f, column, &rate, text, fault);
}

static int read_row(struct rates_file *f, struct fault *fault)
{
    const struct csv_table *t = &f->table;
    bool has_rate = false;

    if (csv_total_label(t) != CSV_NO_COLUMN) {
        return 0;
    }
    for (int i = 0; i < t->row.n_cells; i++) {
        const char *text = csv_text(t, i).base;

        if (holds_rates(f, i) && text[0] != '\0' && strcasecmp(text, "N/A") != 0) {
            if (read_rate(f, i, fault) != 0) {
                return -1;
            }
            has_rate = true;
        }
    }
    f->out->n_blank_rows += !has_rate;
    return 0;
}

static int read_rows(struct rates_file *f, struct fault *fault)
{
    int rc;

    while ((rc = csv_table_next(&f->table, fault)) == 1) {
        if (read_row(f, fault) != 0) {
            return -1;
        }
    }
    return rc == 0 && json_object_size(f->seen) == 0
               ? fault_set(fault, "the file has no rate for a currency of the ledger%s",
                           f->options.from_day > 0 ? " since --from" : "")
               : rc;
}

int rates_file_read(FILE *file, struct rates_options options, struct file_rates *out,
                    struct fault *fault)
{
    struct rates_file f = {.options = options, .out = out, .seen = json_object()};

    options.csv.is_column = is_column;
    options.csv.context = &f;
    options.csv.to_ms = options.csv.now_ms;
    int rc =
        csv_table_open(&f.table, file, &options.csv, fault) != 0 || find_columns(&f, fault) != 0
            ? -1
            : read_rows(&f, fault);

    csv_table_close(&f.table);
    json_decref(f.seen);
    return rc;
}
