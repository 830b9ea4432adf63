/* The columns of a file of players, and the validation of one row.
 *
 * An import must neither lose a player's restriction nor invent one. A row is therefore refused if
 * its status is unknown, if a self-exclusion has neither a date nor a word such as "permanent", or
 * if a restriction ends on a date that may be an exporter's placeholder. A date without a time
 * includes its whole day. A row may have a balance or a debt, but not both.
 *
 * A spreadsheet's row of totals must not become a player named "Total". Such a row is marked as a
 * total, and only its currency and sum are read.
 *
 * In `self_excluded_until`, a placeholder is an error only beside the status self_excluded, or
 * beside a rule set with return_wait_s, where it would lock the player out. */
#include "cluster-config/ctl/files/import/player_file.h"

#include "statemachine/files/csv/headers.h"

#define LIMIT(kind, period, adjective)                                                             \
    kind "_limit_" period "|" kind "_limit_" adjective "|" adjective "_" kind "_limit"
#define LIMITS(kind)                                                                               \
    LIMIT(kind, "day", "daily"), LIMIT(kind, "week", "weekly"), LIMIT(kind, "month", "monthly")

#define USAGE(kind)   kind "_used_day", kind "_used_week", kind "_used_month"
#define EACH_KIND(of) of("deposit"), of("stake"), of("loss"), of("net_deposit")

const struct import_form player_form = {
    .names = {"player|player_id|id|user_id", "currency|currency_code",
              "balance|opening_balance|amount", "status", "until|status_until",
              "self_excluded_until|excluded_until", "segment", "rule_set", "unit", "time_zone",
              "same_person_as", "debt", EACH_KIND(LIMITS), EACH_KIND(USAGE)},
    .unread_advice =
        "`florinctl help import players` lists the fields. Do not ignore money, limits or "
        "exclusions. Ignore freezes, withdrawal "
        "locks and closures only once you have prepared the step " IMPORT_RESTRICTIONS_STEP,
    .id = IMPORT_PLAYER,
};

/* Whether a status is a freeze, a withdrawal lock or a closure, which have a file of their own. */
static bool names_restriction(struct slice status)
{
    return csv_header_matches(status, "frozen|freeze|(^| )(is|account)?(lock|closed|closure)|"
                                      "(withdraw|payout|cashout).*(lock|disabled)");
}

/* Exporters write a missing date as the start of 1970, 1980, 2000 or 2001, in some time zone. */
static const int64_t PLACEHOLDERS_END_MS = INT64_C(978393600000); /* 2 January 2001 */

/* Reads the end of a restriction. A placeholder date, such as 1970-01-01, is an error beside a
 * restricting status, because the past date would lift the restriction. In a row without such a
 * status, the placeholder only means that the player was never excluded. */
static int read_until(struct player_file *f, int field, struct player_row *row, struct fault *fault)
{
    const int64_t last_ms = INT64_C(253402300799000); /* the end of the year 9999 */
    struct csv_date date;

    if (csv_name_in(player_file_text(f, field), "permanent|indefinite|forever") ||
        (field == IMPORT_UNTIL && csv_name_in(player_file_text(f, field), "never"))) {
        return 0;
    }
    if (csv_date(&f->table, f->columns[field], &date, fault) != 0) {
        return -1;
    }
    row->has_placeholder = date.ms < PLACEHOLDERS_END_MS;
    if (row->has_placeholder && row->status != PLAYER_ACTIVE) {
        return csv_cell_error(&f->table, f->columns[field], fault,
                              "may stand for a missing date, and would lift the restriction; write "
                              "its real end or 'permanent'");
    }
    if (row->has_placeholder && player_file_exclusion_lasts(f)) {
        return csv_cell_error(
            &f->table, f->columns[field], fault,
            "may stand for a missing date, and under the row's rule set it would "
            "lock the player out; empty the cell if the player was never excluded");
    }
    if (f->table.options.spreadsheet && !date.absolute && date.ms % ZONE_DAY_MS == 0) {
        date.has_time = false; /* a workbook stores a date as its midnight */
    }
    int64_t ms = csv_date_end_ms(date, f->zone);
    if (ms > last_ms) {
        ms = last_ms;
    }
    row->until_ms = ms > ZONE_DAY_MS ? ms : ZONE_DAY_MS; /* the epoch must not become "no end" */
    return 0;
}

static int read_status(struct player_file *f, struct player_row *row, struct fault *fault)
{
    const struct csv_table *t = &f->table;
    struct slice status = player_file_text(f, IMPORT_STATUS);
    bool has_until = player_file_text(f, IMPORT_UNTIL).len > 0;

    if (csv_name_in(status, "self_excluded|excluded")) {
        row->status = PLAYER_SELF_EXCLUDED;
    } else if (csv_name_in(status, "blocked")) {
        row->status = PLAYER_BLOCKED;
    } else if (status.len > 0 && !csv_name_in(status, "active")) {
        return csv_cell_error(t, f->columns[IMPORT_STATUS], fault,
                              "is not a status; expected active, blocked or self_excluded%s",
                              names_restriction(status)
                                  ? ". Apply it after the import: see " IMPORT_RESTRICTIONS_STEP
                                  : "");
    }
    if (player_file_text(f, IMPORT_EXCLUDED_UNTIL).len > 0) {
        if (has_until || row->status == PLAYER_BLOCKED) {
            return csv_cell_error(t, f->columns[IMPORT_EXCLUDED_UNTIL], fault,
                                  "conflicts with the row's status or until; keep one of them");
        }
        int rc = read_until(f, IMPORT_EXCLUDED_UNTIL, row, fault);

        row->status = PLAYER_SELF_EXCLUDED;
        return rc;
    }
    if (has_until && row->status == PLAYER_ACTIVE) {
        return csv_cell_error(t, f->columns[IMPORT_UNTIL], fault,
                              "needs the status blocked or self_excluded");
    }
    if (!has_until && row->status == PLAYER_SELF_EXCLUDED) {
        return csv_cell_error(
            t, f->columns[IMPORT_STATUS], fault,
            "cannot be undone, so it needs a date or 'permanent' in the column until");
    }
    return has_until ? read_until(f, IMPORT_UNTIL, row, fault) : 0;
}

static int read_amounts(struct player_file *f, struct player_row *row, struct fault *fault)
{
    if (player_file_amount(f, IMPORT_BALANCE, row->currency, &row->balance, fault) != 0 ||
        player_file_amount(f, IMPORT_DEBT, row->currency, &row->debt, fault) != 0) {
        return -1;
    }
    if (row->balance > 0 && row->debt > 0) {
        return csv_cell_error(&f->table, f->columns[IMPORT_DEBT], fault,
                              "is beside a balance; set one off against the other");
    }
    for (int i = 0; i < IMPORT_LIMITS; i++) {
        row->limits[i] = row->used[i] = -1;
        if (player_file_amount(f, IMPORT_FIRST_LIMIT + i, row->currency, &row->limits[i], fault) !=
                0 ||
            player_file_amount(f, IMPORT_FIRST_USED + i, row->currency, &row->used[i], fault) !=
                0) {
            return -1;
        }
        if (row->used[i] >= 0 && f->usage_at_ms == 0) {
            return csv_cell_error(&f->table, f->columns[IMPORT_FIRST_USED + i], fault,
                                  "needs --usage-at, the time of the export");
        }
    }
    return 0;
}

/* An ignored column is not read even if it has a field's name. Fails if leaving out
 * such a column would lose a restriction of this row, or change its currency. */
static int check_dropped(const struct player_file *f, const struct player_row *row,
                         struct fault *fault)
{
    const struct csv_table *t = &f->table;
    const int restricting[] = {IMPORT_STATUS, IMPORT_UNTIL, IMPORT_EXCLUDED_UNTIL, IMPORT_RULE_SET};

    for (size_t i = 0; i < sizeof restricting / sizeof *restricting; i++) {
        const int field = restricting[i];
        const struct slice taken =
            field == IMPORT_STATUS ? slice_of("active") : player_file_text(f, field);

        if (csv_check_dropped(t, f->dropped[field], taken, fault) != 0) {
            return -1;
        }
    }
    return row->currency == NULL ? 0
                                 : csv_check_dropped(t, f->dropped[IMPORT_CURRENCY],
                                                     slice_of(row->currency->code), fault);
}

static bool follows_value(const struct csv_table *t, int column)
{
    for (int i = 0; i < column; i++) {
        if (csv_has_own_value(t, i)) {
            return true;
        }
    }
    return false;
}

static bool has_any(const struct player_file *f, int first, int last)
{
    for (int field = first; field <= last; field++) {
        if (field != IMPORT_UNIT && csv_has_own_value(&f->table, f->columns[field])) {
            return true;
        }
    }
    return false;
}

/* Whether the row is a total by its label. A label in place of the id may be a player's name. It
 * counts only if it is a total's word alone, and the row has nothing but sums. Otherwise the row is
 * read as a player's, and player_check.c refuses it. */
static bool is_labelled_total(const struct player_file *f, int label, struct slice player)
{
    const struct csv_table *t = &f->table;
    const int column = f->columns[IMPORT_PLAYER];

    if (label == CSV_NO_COLUMN || csv_has_own_value(t, f->columns[IMPORT_STATUS]) ||
        csv_has_own_value(t, f->columns[IMPORT_EXCLUDED_UNTIL])) {
        return false;
    }
    if (label != column) {
        return player.len == 0 || t->merged[column];
    }
    return csv_is_total_word(player) && !follows_value(t, column) &&
           !has_any(f, IMPORT_STATUS, IMPORT_PERSON) &&
           (has_any(f, IMPORT_BALANCE, IMPORT_BALANCE) ||
            !has_any(f, IMPORT_DEBT, IMPORT_TYPE - 1));
}

static int read_total(struct player_file *f, struct player_row *row, struct fault *fault)
{
    struct csv_table *t = &f->table;
    bool has_sum = csv_has_own_value(t, f->columns[IMPORT_BALANCE]) &&
                   !slice_is(player_file_text(f, IMPORT_BALANCE), CSV_UNCALCULATED);

    if (!has_sum) {
        row->currency = NULL;
    }
    /* Without its unit, a sum of minor units cannot be checked. */
    if (f->mapped[IMPORT_UNIT] != NULL && player_file_text(f, IMPORT_UNIT).len == 0) {
        row->currency = NULL;
    }
    return row->currency != NULL ? csv_amount_in_unit(t, f->columns[IMPORT_BALANCE], f->unit,
                                                      slice_of(row->currency->code),
                                                      row->currency->scale, &row->balance, fault)
                                 : 0;
}

/* Reads a row that is no total, and whose id and currency have been read. */
static int read_player(struct player_file *f, struct player_row *row, struct fault *fault)
{
    struct csv_table *t = &f->table;
    const bool has_balance = player_file_text(f, IMPORT_BALANCE).len > 0;
    int column = f->columns[IMPORT_PLAYER];

    if (csv_check_complete(t, fault) != 0 || check_dropped(f, row, fault) != 0) {
        return -1;
    }
    if (!long_id_valid(row->player)) {
        return csv_cell_error(t, column, fault, "is not a player id; expected " LONG_ID_RULE);
    }
    column = f->columns[IMPORT_PERSON];
    if (column != CSV_NO_COLUMN &&
        player_file_id(f, IMPORT_PERSON, &row->same_person_as, fault) != 0) {
        return -1;
    }
    if (row->same_person_as.len > 0 && !long_id_valid(row->same_person_as)) {
        return csv_cell_error(t, column, fault, "is not a player id; expected " LONG_ID_RULE);
    }
    row->segment = player_file_text(f, IMPORT_SEGMENT);
    if (row->segment.len > 0 && !id_valid(row->segment)) {
        return csv_cell_error(t, f->columns[IMPORT_SEGMENT], fault,
                              "is not a segment; expected " SHORT_ID_RULE);
    }
    row->rule_set = player_file_text(f, IMPORT_RULE_SET);
    if (row->rule_set.len > 0 && player_file_known(f, IMPORT_RULE_SET, "rule-set", fault) == NULL) {
        return -1;
    }
    if (!has_balance && f->columns[IMPORT_BALANCE] != CSV_NO_COLUMN &&
        player_file_text(f, IMPORT_CURRENCY).len > 0) {
        f->empty_balances++;
    }
    row->time_zone = player_file_text(f, IMPORT_TIME_ZONE);
    struct zone *zone = row->time_zone.len > 0 ? zone_open(row->time_zone) : NULL;
    bool unknown = row->time_zone.len > 0 && zone == NULL;

    zone_close(zone);
    if (unknown) {
        return csv_cell_error(t, f->columns[IMPORT_TIME_ZONE], fault,
                              "is not a time zone; expected a name such as Europe/Malta");
    }
    return read_amounts(f, row, fault) != 0 ? -1 : read_status(f, row, fault);
}

static int check_labels(const struct player_file *f, struct fault *fault)
{
    for (const struct import_label *l = f->labels; l < f->labels + f->n_labels; l++) {
        const struct slice value = csv_text(&f->table, l->column);

        if (value.len > 0 && !id_valid(value)) {
            return csv_cell_error(&f->table, l->column, fault,
                                  "expected a label of " SHORT_ID_RULE);
        }
    }
    return 0;
}

int player_file_row(struct player_file *f, struct player_row *row, struct fault *fault)
{
    struct csv_table *t = &f->table;
    const int label = csv_total_label(t);

    *row = (struct player_row){0};
    if (player_file_id(f, IMPORT_PLAYER, &row->player, fault) != 0) {
        return -1;
    }
    row->is_total = is_labelled_total(f, label, row->player);
    if (!(row->is_total && label == f->columns[IMPORT_CURRENCY]) &&
        player_file_currency(f, &row->currency, fault) != 0) {
        return -1;
    }
    row->is_total |= row->currency != NULL && row->currency->total_line == t->row.line;
    if (row->is_total) {
        return read_total(f, row, fault);
    }
    return check_labels(f, fault) != 0 ? -1 : read_player(f, row, fault);
}
