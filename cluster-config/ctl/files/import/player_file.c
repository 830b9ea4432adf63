/* Opens the file of an import: reads the options, finds the columns, and judges the unread columns,
 * which are those that are neither imported nor named by --ignore.
 *
 * A column that is left out can cost money or drop an exclusion. An unread column is therefore an
 * error if its name suggests such content, or if it casts doubt on which column has the id, the
 * currency or the unit. The operator resolves the error with --map or --ignore. Any other unread
 * column gets a note, or is an error under --strict.
 *
 * These checks go by names and by the look of the values, so only --strict catches every unread
 * column. The fields segment, unit, time_zone and debt are read only with --map, because a column
 * of that name may mean something else. Without --strict, --ignore does not hide a player file's
 * main columns, such as the balance and the status. A time without an offset is in the zone of
 * --tz, or else in UTC. */
#include "cluster-config/ctl/files/import/player_file.h"

#include <inttypes.h>

#include "api/files/csv/headers.h"
#include "api/files/csv/unused.h"
#include "cluster-config/ctl/client/pager.h"

/* Whether the field is read only if --map names its column. A column with the field's name may mean
 * something else, and a wrong value is hard to take back. For example, `segment` may be a marketing
 * segment, `unit` may name the currency, and `debt` may be a flag or a sum that is booked
 * elsewhere. */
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

/* Refuses an unread column that may say how a transaction ended. If a bet's `payout` of 25 were
 * dropped, the provider's retry of that win would pay 25 again. If its `status` of `rejected` were
 * dropped, a rollback would return a stake that was never taken. */
static int check_outcome(const struct player_file *f, struct slice name, struct fault *fault)
{
    return f->form->is_outcome != NULL && f->form->is_outcome(name)
               ? fault_set(fault,
                           "line %" PRIu64 ": column '%.*s' may say how a transaction ended, and "
                           "is not imported. Leave out the pending and rejected rows, and give "
                           "each win and rollback a row of its own. Only then remove or ignore "
                           "the column",
                           f->table.header.line, csv_excerpt(name, 64), name.base)
               : 0;
}

static bool is_restriction(const struct player_file *f, struct slice name)
{
    return f->form == &player_form && player_file_names_restriction(name);
}

static const char *remedy_of(const struct player_file *f, struct slice sensitive)
{
    if (is_restriction(f, sensitive)) {
        return "prepare the step " IMPORT_RESTRICTIONS_STEP ", and only then use --ignore COLUMN";
    }
    return f->form->sensitive_remedy != NULL ? f->form->sensitive_remedy
                                             : "use --map FIELD=COLUMN or --ignore COLUMN";
}

static void note_unused(const struct player_file *f, struct slice name)
{
    if (is_restriction(f, name)) {
        ctl_fail(CTL_OK,
                 "warning: column '%.*s' is not imported; freezes, withdrawal locks and closures "
                 "need the step " IMPORT_RESTRICTIONS_STEP,
                 csv_excerpt(name, 64), name.base);
        return;
    }
    ctl_fail(0, "column '%.*s' is not imported%s", csv_excerpt(name, 64), name.base,
             is_field(f, IMPORT_SEGMENT, name)
                 ? "; if it is the fixed segment of reports, use --map segment=COLUMN"
             : is_field(f, IMPORT_DEBT, name)
                 ? "; if the player owes this amount, use --map debt=COLUMN"
             : is_field(f, IMPORT_TIME_ZONE, name)
                 ? "; if the periods of limits run in it, use --map time_zone=COLUMN"
                 : "");
}

/* Whether the id's column was chosen by a name that may mislead. In a file of players, `id` may
 * number the wallets, while another column names their owners. In a file of transactions, the
 * column may have the old wallet's own ids, while another column has the provider's. */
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
    struct slice sensitive = {0};
    struct fault advice;
    int rc = 0;

    if (csv_table_check_header(t, &advice) != 0) {
        ctl_fail(CTL_OK, "%s", advice.text);
    }
    for (int i = 0; i < t->header.n_cells; i++) {
        const struct slice name = t->header.cells[i];

        if (!t->used[i] && f->form->pending_words != NULL) {
            f->pending_words[i] = f->form->pending_words(name);
        }
        if (!t->ignored[i] && name.len > 0) {
            note_unused(f, name);
            f->has_unread = true;
            if (rc == 0) {
                rc = check_outcome(f, name, fault);
            }
            if (sensitive.len == 0 && csv_header_matches(name, f->form->sensitive)) {
                sensitive = name;
            }
        }
    }
    if (rc == 0 || t->options.strict) { /* keep an outcome's error, which says what to do first */
        rc |= input_check_unread(t, rc == 0 ? fault : &advice);
    }
    if (rc != 0 || check_assumptions(f, fault) != 0) {
        return -1;
    }
    if (sensitive.len > 0) {
        return fault_set(fault, "line %" PRIu64 ": column '%.*s' would not be imported; %s",
                         t->header.line, csv_excerpt(sensitive, 64), sensitive.base,
                         remedy_of(f, sensitive));
    }
    if (f->has_unread && f->form == &player_form && guesses_id(f)) {
        ctl_fail(CTL_OK, "note: the player is read from the column 'id'; --map player=COLUMN "
                         "confirms that column or chooses another");
    }
    return 0;
}

static int find_columns(struct player_file *f, struct fault *fault)
{
    struct csv_table *t = &f->table;

    for (int field = 0; field < IMPORT_FIELDS; field++) {
        const char *names = names_of(f, field);

        f->columns[field] = CSV_NO_COLUMN;
        f->dropped[field] = names != NULL ? csv_table_find_dropped(t, names) : CSV_NO_COLUMN;
        if (names != NULL && csv_table_find(t, names, &f->columns[field], fault) != 0) {
            return -1;
        }
        int column = f->columns[field];
        /* Without --strict, --ignore does not hide the fields of a player file that precede
         * IMPORT_TIME_ZONE, such as the balance and the status. */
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
                             " has no column '%.*s'%s; name it with --map FIELD=COLUMN",
                             t->header.line, (int)strcspn(names, "|"), names,
                             f->dropped[field] != CSV_NO_COLUMN ? " that is not ignored" : "");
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
    struct csv_options options = input_options(ctl, input);

    options.is_column = is_column;
    options.context = f;
    *f = (struct player_file){ctl, form, .zone = zone_open(slice_of(tz)), .known = json_object()};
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
    json_decref(f->known);
}
