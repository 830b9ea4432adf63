#include "cluster-config/ctl/report/report.h"

constexpr int COLUMNS_MAX = 32;

static bool is_headline(const char *name)
{
    static const char *const headlines[] = {"opening", "closing", "ggr",
                                            "net",     "balance", "amount"};

    for (size_t i = 0; i < sizeof headlines / sizeof *headlines; i++) {
        if (strcmp(name, headlines[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* Whether the column is null, or an amount of zero, in every row. */
static bool is_blank(const json_t *rows, const json_t *column)
{
    bool amount = strcmp(ctl_text(column, "type"), "amount") == 0;
    const char *name = ctl_text(column, "name");

    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        if (amount ? strpbrk(ctl_text(row, name), "123456789") != NULL
                   : !json_is_null(json_object_get(row, name))) {
            return false;
        }
    }
    return true;
}

/* Blank columns are named below the table instead, so that it fits a terminal. */
static int show_rows(struct ctl *ctl, const json_t *rows, const json_t *columns)
{
    const char *shown[COLUMNS_MAX + 1] = {NULL};
    char omitted[512] = "";
    size_t n_shown = 0;

    for (size_t i = 0; i < json_array_size(columns) && i < COLUMNS_MAX; i++) {
        const json_t *column = json_array_get(columns, i);
        const char *name = ctl_text(column, "name");
        size_t len = strlen(omitted);

        if (strcmp(name, "operator") == 0) {
            continue; /* it is in the heading */
        }
        if (is_headline(name) || !is_blank(rows, column)) {
            shown[n_shown++] = name;
        } else {
            snprintf(omitted + len, sizeof omitted - len, "%s%s", len > 0 ? ", " : "", name);
        }
    }
    int rc = ctl_show_rows(rows, shown);

    if (omitted[0] != '\0') {
        putchar('\n');
        ctl_say(ctl, "Zero or empty in every row: %s", omitted);
    }
    return rc;
}

/* The columns that a player would check, in the order of the printed statement. */
static int show_lines(const json_t *rows)
{
    static const char *const columns[] = {
        "at",          "description", "id",   "currency",     "cash_change",
        "cash",        "held_change", "held", "bonus_change", "bonus_balance",
        "debt_change", "debt",        NULL};

    return ctl_show_rows(rows, columns);
}

int ctl_report_show(struct ctl *ctl, const json_t *page)
{
    const json_t *rows = json_object_get(page, "rows");
    const char *from = ctl_text(page, "from");

    if (ctl_text(page, "operator")[0] != '\0') {
        ctl_say(ctl, "%s", ctl_text(page, "operator"));
    }
    ctl_say(ctl, "%s, %s to %s (%s), as of seq %lld", ctl_text(page, "report"),
            from[0] != '\0' ? from : "up", ctl_text(page, "to"), ctl_text(page, "tz"),
            json_integer_value(json_object_get(page, "as_of_seq")));
    putchar('\n');
    if (json_array_size(rows) == 0) {
        ctl_say(ctl, "%s", ctl_text(page, "note"));
        return CTL_OK;
    }
    return ctl_flag(ctl, "lines") ? show_lines(rows)
                                  : show_rows(ctl, rows, json_object_get(page, "columns"));
}
