#define _GNU_SOURCE /* strcasestr */
#include "cluster-config/ctl/files/import/player_file.h"

#include <ctype.h>
#include <inttypes.h>
#include <time.h>

#include "api/files/csv/headers.h"
#include "api/files/csv/unused.h"
#include "cluster-config/ctl/client/pager.h"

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
    /* Dropping a misspelt column of exclusions, limits or money would harm players. */
    .sensitive = "limit exclu block frozen status until balance",
    .id = IMPORT_PLAYER,
};

/* A column with such a name may mean something else, and a wrong value is hard to take back. A
 * segment may be marketing's, a unit the currency's, and a debt a flag or a sum booked elsewhere.
 */
static bool needs_map(int field)
{
    return field == IMPORT_SEGMENT || field == IMPORT_UNIT || field == IMPORT_TIME_ZONE ||
           field == IMPORT_DEBT;
}

/* NULL if the field is not read. */
static const char *names_of(const struct player_file *f, int field)
{
    return f->mapped[field] != NULL || needs_map(field) ? f->mapped[field] : f->form->names[field];
}

static bool is_column(const void *context, struct slice name)
{
    for (int field = 0; field < IMPORT_FIELDS; field++) {
        const char *names = names_of(context, field);

        if (names != NULL && csv_name_in(name, names)) {
            return true;
        }
    }
    return false;
}

static bool is_field(const struct player_file *f, int field, struct slice name)
{
    return f->form->names[field] != NULL && csv_name_in(name, f->form->names[field]);
}

static int read_mappings(struct player_file *f, struct fault *fault)
{
    const char *pair;

    for (size_t i = 0; (pair = ctl_option_at(f->ctl, "map", i)) != NULL; i++) {
        struct slice name = {pair, strcspn(pair, "=")};
        int field = 0;

        while (field < IMPORT_FIELDS && !is_field(f, field, name)) {
            field++;
        }
        if (field == IMPORT_FIELDS || pair[name.len] != '=') {
            return fault_set(
                fault,
                "--map is '%s'; expected FIELD=COLUMN, with a field from `florinctl help import`",
                pair);
        }
        f->mapped[field] = pair + name.len + 1;
    }
    return 0;
}

/* Dropping such a column could pay a win twice, or return a stake that was never taken. */
static int check_outcomes(const struct player_file *f, struct fault *fault)
{
    const struct csv_table *t = &f->table;

    for (int i = 0; f->form->outcomes != NULL && i < t->header.n_cells; i++) {
        const struct slice name = t->header.cells[i];

        if (!t->ignored[i] && csv_header_matches(name, f->form->outcomes)) {
            return fault_set(fault,
                             "line %" PRIu64 ": column '%.*s' may say how a transaction ended, and "
                             "is not imported. Leave out the rejected rows, and give each win and "
                             "rollback a row of its own. Only then remove or ignore the column",
                             t->header.line, csv_excerpt(name, 64), name.base);
        }
    }
    return 0;
}

static int check_sensitive(const struct player_file *f, struct slice name, struct fault *fault)
{
    char word[16];
    int len;

    for (const char *words = f->form->sensitive; sscanf(words, "%15s%n", word, &len) == 1;
         words += len) {
        if (strcasestr(name.base, word) != NULL) {
            return fault_set(
                fault,
                "line %" PRIu64
                ": column '%.*s' would not be imported; use --map FIELD=COLUMN or --ignore COLUMN",
                f->table.header.line, csv_excerpt(name, 64), name.base);
        }
    }
    return 0;
}

static void note_unused(const struct player_file *f, struct slice name)
{
    ctl_fail(0, "column '%.*s' is not imported%s", csv_excerpt(name, 64), name.base,
             is_field(f, IMPORT_SEGMENT, name)
                 ? "; if it is the fixed segment of reports, use --map segment=COLUMN"
             : is_field(f, IMPORT_DEBT, name)
                 ? "; if the player owes this amount, use --map debt=COLUMN"
             : is_field(f, IMPORT_TIME_ZONE, name)
                 ? "; if the periods of limits run in it, use --map time_zone=COLUMN"
                 : "");
}

/* A column named `id` may number wallets, while another one names their owners. Or it may be the
 * old wallet's own number of a transaction, while another one has the provider's. */
static bool guesses_id(const struct player_file *f)
{
    const enum player_field id = f->form->id;

    return f->mapped[id] == NULL &&
           (id == IMPORT_ID || csv_name_in(f->table.header.cells[f->columns[id]], "id"));
}

static int check_assumptions(struct player_file *f, struct fault *fault)
{
    const int *columns = f->columns;
    const char *currency = ctl_option(f->ctl, "currency");
    enum player_field id = f->form->id;
    bool guessed = guesses_id(f);
    bool unscaled = columns[IMPORT_BALANCE] != CSV_NO_COLUMN && f->mapped[IMPORT_UNIT] == NULL;
    struct ctl_pager pager = {"/v1/currencies?limit=1000", "after", .member = "currencies"};
    struct ctl_reply known = {0};

    f->request_error = currency != NULL ? ctl_pager_all(f->ctl, &pager, &known) : CTL_OK;
    json_t *codes = input_codes(json_object_get(known.body, "currencies"));
    const struct csv_assumptions assumed = {
        .fields = {!guessed          ? NULL
                   : id == IMPORT_ID ? "id"
                                     : "player",
                   currency != NULL ? "currency" : NULL, unscaled ? "unit" : NULL},
        .values_suffice = id == IMPORT_ID,
        .player_column = columns[id],
        .currency_column = columns[IMPORT_CURRENCY],
        .currency = currency,
        .codes = json_string_value(codes),
        .amount_columns = {columns[IMPORT_BALANCE], CSV_NO_COLUMN},
        .places = f->unit.places > 0 ? f->unit.places : 0};
    int rc = f->request_error == CTL_OK ? csv_check_unused(&f->table, &assumed, fault) : -1;

    json_decref(codes);
    ctl_reply_release(&known);
    return rc;
}

static int check_unused(struct player_file *f, struct fault *fault)
{
    const struct csv_table *t = &f->table;
    struct fault advice;
    int n_unused = 0;

    if (csv_table_check_header(t, &advice) != 0) {
        ctl_fail(CTL_OK, "%s", advice.text);
    }
    for (int i = 0; i < t->header.n_cells; i++) {
        if (!t->ignored[i] && t->header.cells[i].len > 0) {
            note_unused(f, t->header.cells[i]);
            n_unused++;
        }
    }
    if (csv_check_strict(t, CSV_STRICT_LIST_BYTES_MAX, fault) != 0) {
        return check_outcomes(f, &advice) != 0 ? ctl_fail(-1, "%s", advice.text) : -1;
    }
    if (check_outcomes(f, fault) != 0 || check_assumptions(f, fault) != 0) {
        return -1;
    }
    for (int i = 0; i < t->header.n_cells; i++) {
        if (!t->ignored[i] && check_sensitive(f, t->header.cells[i], fault) != 0) {
            return -1;
        }
    }
    if (n_unused > 0 && f->form == &player_form && guesses_id(f)) {
        ctl_fail(CTL_OK, "note: the player is read from the column 'id'; --map player=COLUMN "
                         "confirms that column or chooses another");
    }
    if (t->doubt.text[0] != '\0') {
        ctl_fail(CTL_OK, "note: %s", t->doubt.text);
    }
    return 0;
}

static int find_columns(struct player_file *f, struct fault *fault)
{
    struct csv_table *t = &f->table;

    for (int field = 0; field < IMPORT_FIELDS; field++) {
        const char *names = names_of(f, field);

        f->columns[field] = CSV_NO_COLUMN;
        if (names != NULL && csv_table_find(t, names, &f->columns[field], fault) != 0) {
            return -1;
        }
        int column = f->columns[field];
        /* Older releases read the first fields of a player even under --ignore. */
        bool may_skip =
            f->mapped[field] == NULL && (field >= IMPORT_TIME_ZONE || f->form != &player_form);
        bool required = field == IMPORT_PLAYER || field == IMPORT_TYPE || field == IMPORT_ID;

        if (column != CSV_NO_COLUMN && t->ignored[column] && may_skip) {
            column = f->columns[field] = CSV_NO_COLUMN;
        }
        if (column != CSV_NO_COLUMN) {
            t->amounts.columns[column] =
                field == IMPORT_BALANCE || (field >= IMPORT_DEBT && field < IMPORT_TYPE);
            t->dates.columns[column] = field == IMPORT_UNTIL || field == IMPORT_EXCLUDED_UNTIL;
        } else if (names != NULL && (required || f->mapped[field] != NULL)) {
            if (csv_table_check_header(t, fault) != 0) {
                return -1;
            }
            return fault_set(fault,
                             "the header in line %" PRIu64
                             " has no column '%.*s'; name it with --map FIELD=COLUMN",
                             t->header.line, (int)strcspn(names, "|"), names);
        }
    }
    for (int field = 0; field < IMPORT_FIELDS; field++) {
        csv_table_use(t, f->columns[field]);
    }
    f->unit.column = f->columns[IMPORT_UNIT];
    return check_unused(f, fault);
}

static int check_choice(const struct ctl *ctl, const char *name, const char *first,
                        const char *second, struct fault *fault)
{
    const char *value = ctl_option(ctl, name);

    return value == NULL || strcmp(value, first) == 0 || strcmp(value, second) == 0
               ? 0
               : fault_set(fault, "--%s is '%s'; expected %s or %s", name, value, first, second);
}

static int read_amount_scale(struct player_file *f, struct fault *fault)
{
    const char *value = ctl_option(f->ctl, "amount-scale");
    uint64_t places = 0;

    if (value != NULL && (slice_number(slice_of(value), &places) != 0 || places > NANOS_SCALE)) {
        return fault_set(fault, "--amount-scale is '%s'; expected 0 to %d", value, NANOS_SCALE);
    }
    f->unit.places = value != NULL ? (int)places : CSV_NO_UNIT;
    return places > 0 && f->mapped[IMPORT_UNIT] != NULL
               ? fault_set(fault, "use either --map unit=COLUMN or --amount-scale")
               : 0;
}

int player_file_open(struct player_file *f, struct ctl *ctl, const struct import_form *form,
                     const struct input *input, struct fault *fault)
{
    const char *tz = ctl_flag(ctl, "tz") ? ctl_option(ctl, "tz") : "UTC";
    const char *usage_at = ctl_option(ctl, "usage-at");
    struct csv_date at = {0};
    json_t *ignored = input_ignored(ctl);
    const struct csv_options options = {
        .encoding = input->spreadsheet ? NULL : ctl_option(ctl, "encoding"),
        .separator = input->spreadsheet ? "," : ctl_option(ctl, "separator"),
        .decimal = ctl_option(ctl, "decimal"),
        .date_order = ctl_option(ctl, "date-order"),
        .header_line = ctl_option(ctl, "header-line"),
        .literal_ids = ctl_flag(ctl, "literal-ids"),
        .spreadsheet = input->spreadsheet,
        .now_ms = (int64_t)time(NULL) * 1000,
        .is_column = is_column,
        .context = f,
        .ignore = json_string_value(ignored),
        .strict = ctl_flag(ctl, "strict"),
    };

    *f = (struct player_file){ctl, form, .zone = zone_open(slice_of(tz)), .ignored = ignored,
                              .known = json_object()};
    if (f->zone == NULL) {
        return fault_set(fault, "unknown time zone '%s'; expected a name such as Europe/Malta", tz);
    }
    if (usage_at != NULL && (csv_date_parse_unambiguous(usage_at, &at) != 0 || !at.has_time)) {
        return fault_set(fault, "--usage-at: expected a time such as 2031-06-30T02:00:00Z");
    }
    f->usage_at_ms = usage_at != NULL ? csv_date_start_ms(at, f->zone) / 1000 * 1000 : 0;
    if (check_choice(ctl, "dash", "zero", "none", fault) != 0 ||
        check_choice(ctl, "last-row", "total", "player", fault) != 0 ||
        check_choice(ctl, "uuid-case", "lower", "keep", fault) != 0 ||
        check_choice(ctl, "player-uuid-case", "lower", "keep", fault) != 0 ||
        read_mappings(f, fault) != 0 || read_amount_scale(f, fault) != 0 ||
        csv_table_open(&f->table, input->file, &options, fault) != 0) {
        return -1;
    }
    return find_columns(f, fault);
}

void player_file_close(struct player_file *f)
{
    csv_table_close(&f->table);
    zone_close(f->zone);
    json_decref(f->ignored);
    json_decref(f->known);
}

static struct slice text(const struct player_file *f, int field)
{
    return csv_text(&f->table, f->columns[field]);
}

static const char uuid_form[] = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";

static bool starts_with_uuid(const char *text)
{
    size_t i = 0;

    while (uuid_form[i] == 'x' ? isxdigit((unsigned char)text[i])
                               : uuid_form[i] == '-' && text[i] == '-') {
        i++;
    }
    return uuid_form[i] == '\0';
}

/* SQL Server exports UUIDs in capitals, whatever the counterpart sent, and ids are compared as
 * bytes. The platform and a provider may differ in case, so each has an option. */
int player_file_id(struct player_file *f, int field, struct slice *out, struct fault *fault)
{
    const char *option = field < IMPORT_TYPE ? "player-uuid-case" : "uuid-case";
    const char *choice = ctl_option(f->ctl, option);
    char *lowered = f->lowered[field];

    if (csv_id(&f->table, f->columns[field], out, fault) != 0) {
        return -1;
    }
    if (out->len < strlen(uuid_form) || out->len > IMPORT_CELL_BYTES_MAX) {
        return 0;
    }
    snprintf(lowered, sizeof *f->lowered, "%.*s", (int)out->len, out->base);
    for (char *at = lowered; *at != '\0'; at++) {
        for (size_t i = starts_with_uuid(at) ? strlen(uuid_form) : 0; i-- > 0;) {
            at[i] = (char)tolower((unsigned char)at[i]);
        }
    }
    if (choice != NULL && strcmp(choice, "lower") == 0) {
        *out = slice_of(lowered);
    } else if (choice == NULL && f->capitals.text[0] == '\0' && !slice_is(*out, lowered)) {
        csv_cell_error(&f->table, f->columns[field], &f->capitals,
                       "has a UUID in capitals, which is another id than in lower case; set --%s "
                       "to lower if requests send it in lower case, or else to keep",
                       option);
    }
    return 0;
}

/* The cluster's currency with exactly this code, or NULL. Results are cached. */
static struct import_currency *look_up(struct player_file *f, const char *code)
{
    struct import_currency *c = f->currencies;
    struct ctl_reply reply = {0};
    char path[128];

    for (; c < f->currencies + f->n_currencies; c++) {
        if (strcmp(c->code, code) == 0) {
            return c->scale >= 0 ? c : NULL;
        }
    }
    if (f->n_currencies == IMPORT_CURRENCIES_MAX || f->request_error != CTL_OK) {
        return NULL;
    }
    snprintf(path, sizeof path, "/v1/currencies/%s", code);
    f->ctl->expected = "unknown_currency";
    int rc = ctl_call(f->ctl, path, NULL, &reply);
    f->ctl->expected = NULL;
    f->request_error = rc == CTL_REFUSED ? CTL_OK : rc;
    f->n_currencies++;
    snprintf(c->code, sizeof c->code, "%s", code);
    c->scale = rc == CTL_OK ? (int)json_integer_value(json_object_get(reply.body, "scale")) : -1;
    ctl_reply_release(&reply);
    return c->scale >= 0 ? c : NULL;
}

int player_file_currency(struct player_file *f, struct import_currency **out, struct fault *fault)
{
    struct slice code = text(f, IMPORT_CURRENCY);
    char upper[SHORT_ID_MAX + 1] = "";

    code = code.len > 0 ? code : slice_of(ctl_option(f->ctl, "currency"));
    if (id_valid(code) && (*out = look_up(f, code.base)) == NULL) {
        for (size_t i = 0; i < code.len; i++) {
            upper[i] = (char)toupper((unsigned char)code.base[i]);
        }
        *out = look_up(f, upper);
    }
    if (code.len > 0 && *out == NULL) {
        return fault_set(
            fault,
            "line %" PRIu64
            ": unknown currency '%.*s'; correct it, or create it with `florinctl currency add`",
            f->table.row.line, csv_excerpt(code, 40), code.base);
    }
    return 0;
}

const char *player_file_known(struct player_file *f, int field, const char *thing,
                              struct fault *fault)
{
    const char *noun = field == IMPORT_RULE_SET ? "rule set" : thing;
    size_t max = field == IMPORT_RULE_SET ? IMPORT_RULE_SETS_MAX : IMPORT_COUNTERPARTS_MAX;
    struct slice id = text(f, field);
    struct ctl_reply reply = {0};
    char path[128];

    snprintf(path, sizeof path, "/v1/%ss/%s", thing, id_valid(id) ? id.base : "");
    if (id_valid(id) && json_object_get(f->known, path) == NULL && f->request_error == CTL_OK) {
        if (json_object_size(f->known) >= max) {
            fault_set(fault, "the file names more than %zu %ss; split it", max, noun);
            return NULL;
        }
        f->request_error = ctl_look(f->ctl, path, &reply);
        if (f->request_error == CTL_OK && reply.status != 200 && reply.status != 404) {
            f->request_error = ctl_call(f->ctl, path, NULL, &reply); /* prints the error */
        }
        json_object_set_new(
            f->known, path,
            reply.status == 200
                ? json_string(ctl_text(json_object_get(reply.body, "dialect"), "name"))
                : json_null());
        ctl_reply_release(&reply);
    }
    const char *dialect = json_string_value(json_object_get(f->known, path));

    if (dialect == NULL) {
        csv_cell_error(&f->table, f->columns[field], fault, "is not a %s; see `florinctl %s list`",
                       noun, thing);
    }
    return dialect;
}

/* A dash is no limit, but an accounting format writes a limit of zero as a dash between spaces. */
static int read_dash(const struct player_file *f, int column, const struct import_currency *c,
                     nanos *out, struct fault *fault)
{
    const char *meaning = ctl_option(f->ctl, "dash");

    if (meaning == NULL && f->table.row.padded_dash && c != NULL) {
        return csv_cell_error(&f->table, column, fault,
                              "is ambiguous; set --dash to zero if it allows nothing, as in an "
                              "accounting format, or to none if there is no limit");
    }
    if (meaning != NULL && strcmp(meaning, "zero") == 0 && c != NULL) {
        *out = 0;
    }
    return 0;
}

int player_file_amount(struct player_file *f, int field, const struct import_currency *c,
                       nanos *out, struct fault *fault)
{
    struct csv_table *t = &f->table;
    int column = f->columns[field];
    bool is_limit = field >= IMPORT_FIRST_LIMIT && field < IMPORT_FIRST_USED;

    if (is_limit && column != CSV_NO_COLUMN && column < t->row.n_cells &&
        slice_is(t->row.cells[column], "-")) {
        return read_dash(f, column, c, out, fault);
    }
    if (text(f, field).len == 0 ||
        (is_limit && csv_name_in(text(f, field), "none|no limit|unlimited"))) {
        return 0;
    }
    if (c == NULL) {
        return csv_cell_error(t, column, fault,
                              "has no currency; add a currency column or use --currency");
    }
    if (csv_amount_in_unit(t, column, f->unit, slice_of(c->code), c->scale, out, fault) != 0) {
        return -1;
    }
    nanos unit = nanos_unit((unsigned)c->scale);
    if (*out < 0) {
        return csv_cell_error(t, column, fault, "is negative; amounts must be zero or more");
    }
    if (*out % unit != 0) {
        return csv_cell_error(t, column, fault, "has more than the %d decimal places of %s",
                              c->scale, c->code);
    }
    return *out / unit <= INT64_MAX
               ? 0
               : csv_cell_error(t, column, fault,
                                "exceeds the largest amount in %s, 2^63 - 1 minor units", c->code);
}

static int read_until(struct player_file *f, int field, struct player_row *row, struct fault *fault)
{
    const int64_t last_ms = INT64_C(253402300799000); /* the end of the year 9999 */
    struct csv_date date;

    if (csv_name_in(text(f, field), "permanent|indefinite|forever") ||
        (field == IMPORT_UNTIL && csv_name_in(text(f, field), "never"))) {
        return 0;
    }
    if (csv_date(&f->table, f->columns[field], &date, fault) != 0) {
        return -1;
    }
    if (f->table.options.spreadsheet && !date.absolute && date.ms % ZONE_DAY_MS == 0) {
        date.has_time = false; /* a workbook stores a date as its midnight */
    }
    int64_t ms = csv_date_end_ms(date, f->zone);
    ms = ms < last_ms ? ms : last_ms;
    row->until_ms = ms > ZONE_DAY_MS ? ms : ZONE_DAY_MS; /* the epoch must not become "no end" */
    return 0;
}

static int read_status(struct player_file *f, struct player_row *row, struct fault *fault)
{
    const struct csv_table *t = &f->table;
    struct slice status = text(f, IMPORT_STATUS);
    bool has_until = text(f, IMPORT_UNTIL).len > 0;

    if (csv_name_in(status, "self_excluded|excluded")) {
        row->status = PLAYER_SELF_EXCLUDED;
    } else if (csv_name_in(status, "blocked")) {
        row->status = PLAYER_BLOCKED;
    } else if (status.len > 0 && !csv_name_in(status, "active")) {
        return csv_cell_error(t, f->columns[IMPORT_STATUS], fault,
                              "is not a status; expected active, blocked or self_excluded");
    }
    if (text(f, IMPORT_EXCLUDED_UNTIL).len > 0) {
        if (has_until || row->status == PLAYER_BLOCKED) {
            return csv_cell_error(t, f->columns[IMPORT_EXCLUDED_UNTIL], fault,
                                  "conflicts with the row's status or until; keep one of them");
        }
        row->status = PLAYER_SELF_EXCLUDED;
        return read_until(f, IMPORT_EXCLUDED_UNTIL, row, fault);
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

int player_file_row(struct player_file *f, struct player_row *row, struct fault *fault)
{
    struct csv_table *t = &f->table;
    int label = csv_total_label(t), column = f->columns[IMPORT_PLAYER];

    *row = (struct player_row){0};
    if (player_file_id(f, IMPORT_PLAYER, &row->player, fault) != 0) {
        return -1;
    }
    bool has_balance = text(f, IMPORT_BALANCE).len > 0;
    row->is_total = !csv_has_own_value(t, f->columns[IMPORT_STATUS]) &&
                    !csv_has_own_value(t, f->columns[IMPORT_EXCLUDED_UNTIL]) &&
                    (label == column ||
                     (label != CSV_NO_COLUMN && (row->player.len == 0 || t->merged[column])));
    if (!(row->is_total && label == f->columns[IMPORT_CURRENCY]) &&
        player_file_currency(f, &row->currency, fault) != 0) {
        return -1;
    }
    row->is_total |= row->currency != NULL && row->currency->total_line == t->row.line;
    if (row->is_total) {
        bool has_sum = csv_has_own_value(t, f->columns[IMPORT_BALANCE]) &&
                       !slice_is(text(f, IMPORT_BALANCE), CSV_UNCALCULATED);

        row->currency = has_sum ? row->currency : NULL;
        /* Without its unit, a sum of minor units cannot be checked. */
        if (f->mapped[IMPORT_UNIT] != NULL && text(f, IMPORT_UNIT).len == 0) {
            row->currency = NULL;
        }
        return row->currency != NULL
                   ? csv_amount_in_unit(t, f->columns[IMPORT_BALANCE], f->unit,
                                        slice_of(row->currency->code), row->currency->scale,
                                        &row->balance, fault)
                   : 0;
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
    row->segment = text(f, IMPORT_SEGMENT);
    if (row->segment.len > 0 && !id_valid(row->segment)) {
        return csv_cell_error(t, f->columns[IMPORT_SEGMENT], fault,
                              "is not a segment; expected " SHORT_ID_RULE);
    }
    row->rule_set = text(f, IMPORT_RULE_SET);
    if (row->rule_set.len > 0 && player_file_known(f, IMPORT_RULE_SET, "rule-set", fault) == NULL) {
        return -1;
    }
    if (!has_balance && f->columns[IMPORT_BALANCE] != CSV_NO_COLUMN &&
        text(f, IMPORT_CURRENCY).len > 0) {
        f->empty_balances++;
    }
    row->time_zone = text(f, IMPORT_TIME_ZONE);
    struct zone *zone = row->time_zone.len > 0 ? zone_open(row->time_zone) : NULL;
    bool unknown = row->time_zone.len > 0 && zone == NULL;

    zone_close(zone);
    if (unknown) {
        return csv_cell_error(t, f->columns[IMPORT_TIME_ZONE], fault,
                              "is not a time zone; expected a name such as Europe/Malta");
    }
    return read_amounts(f, row, fault) != 0 ? -1 : read_status(f, row, fault);
}
