/* Reads the ids, currencies and amounts in a row of any import.
 *
 * A UUID in capitals needs an option that says which case the requests use, and a padded dash as a
 * limit needs --dash. docs/reference/files.md has the rules for an ambiguous amount such as 1.234.
 * An amount must be zero or more, and must fit its currency: 10.005 is refused for a currency with
 * two decimal places.
 *
 * Currencies, providers, gateways and rule sets must exist in the cluster. Each is looked up once,
 * and the answer is cached for the other rows.
 *
 * --uuid-case lower changes only the UUID within an id, so `Bet:0B8E7C1A-...` becomes
 * `Bet:0b8e7c1a-...`. An id without hyphens counts if it has 24 or more hexadecimal digits in a
 * row.
 *
 * An import looks its first 32 UUIDs up in the other case too, and stops if the ledger has one of
 * them. Otherwise a repeat with another option would give a player a second account and opening
 * balance. */
#include <ctype.h>
#include <inttypes.h>
#include <sys/param.h>

#include "cluster-config/ctl/files/import/player_file.h"
#include "statemachine/types/dialect/foreign_id.h"

enum { UUID_DIGITS_MIN = 24, CASE_LOOK_UPS_MAX = 32, WHOLE_AMOUNTS_MIN = 20 };

/* Returns the length of the UUID with which `text` starts, or 0. Without hyphens, a UUID is a run
 * of 24 or more hex digits whose length is a multiple of 8, which covers other binary ids too. That
 * rule keeps the D of the prefix in TXID0B8E... from counting as part of the UUID. */
static size_t uuid_length(const char *text)
{
    static const char form[] = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
    size_t digits = strspn(text, "0123456789abcdefABCDEF"), i = 0;

    while (form[i] == 'x' ? isxdigit((unsigned char)text[i]) : form[i] == '-' && text[i] == '-') {
        i++;
    }
    return form[i] == '\0' ? i : digits >= UUID_DIGITS_MIN && digits % 8 == 0 ? digits : 0;
}

static const char *case_option(int field)
{
    return field < IMPORT_TYPE ? "player-uuid-case" : "uuid-case";
}

/* Whether a spreadsheet seems to have reformatted the id, as in 9001.0, 9,001 or 9'001. */
static bool is_formatted_number(struct slice id)
{
    size_t digits = strspn(id.base, "0123456789");

    return digits > 0 && digits < id.len &&
           strspn(id.base, "0123456789.,' \u00a0\u202f\u2019") >= id.len;
}

/* A late win that names the bet 9001 would not find the bet 9,001, and the player 9001 would lack
 * the money and the exclusion of the player 9,001. Of the players' ids, only the first is
 * reported. */
static int check_formatting(struct player_file *f, int field, struct slice id, struct fault *fault)
{
    const bool of_player = field < IMPORT_TYPE;

    if (f->table.options.literal_ids || !is_formatted_number(id) ||
        (of_player && f->formatted_player.text[0] != '\0')) {
        return 0;
    }
    csv_cell_error(&f->table, f->columns[field], of_player ? &f->formatted_player : fault,
                   "is an id that was formatted as a number; export the column as "
                   "text, or use --literal-ids if it is correct");
    return of_player ? 0 : -1;
}

/* SQL Server exports UUIDs in capitals, even if the requests had them in lower case. Florin
 * compares ids as bytes, so a later request would not find the imported id. The platform and a
 * provider may differ in case, so player ids and other ids each have an option. */
int player_file_id(struct player_file *f, int field, struct slice *out, struct fault *fault)
{
    const char *choice = ctl_option(f->ctl, case_option(field));
    struct fault *doubt = &f->capitals[field >= IMPORT_TYPE];
    char *lowered = f->lowered[field];

    f->other_case[field] = slice_of("");
    if (csv_id(&f->table, f->columns[field], out, fault) != 0 ||
        check_formatting(f, field, *out, fault) != 0) {
        return -1;
    }
    if (out->len < UUID_DIGITS_MIN || out->len > IMPORT_CELL_BYTES_MAX) {
        return 0;
    }
    snprintf(lowered, sizeof *f->lowered, "%.*s", (int)out->len, out->base);
    for (char *at = lowered; *at != '\0'; at++) {
        for (size_t i = uuid_length(at); i-- > 0;) {
            at[i] = (char)tolower((unsigned char)at[i]);
        }
    }
    if (slice_is(*out, lowered)) {
        return 0;
    }
    const bool lowers = choice != NULL && strcmp(choice, "lower") == 0;

    f->other_case[field] = lowers ? *out : slice_of(lowered);
    if (lowers) {
        *out = slice_of(lowered);
    }
    if (choice == NULL && doubt->text[0] == '\0') {
        csv_cell_error(&f->table, f->columns[field], doubt,
                       "has a UUID in capitals, which is another id than in lower case; set --%s "
                       "to lower if requests send it in lower case, or else to keep",
                       case_option(field));
        csv_ask(&f->table, doubt,
                field < IMPORT_TYPE ? "--player-uuid-case CASE" : "--uuid-case CASE");
    }
    return 0;
}

/* Only the first few ids are looked up. That is enough, because rows are sent in order, so even an
 * interrupted import has booked the file's first rows. */
int player_file_check_case(struct player_file *f, const char *role, struct slice counterpart,
                           struct slice player, struct fault *fault)
{
    const int field = f->form->id;
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX], id[ID_MAX + 1];

    if (f->other_case[field].len == 0 || f->request_error != CTL_OK ||
        ++f->case_look_ups > CASE_LOOK_UPS_MAX) {
        return 0;
    }
    ctl_path_of(path, role != NULL ? "/v1/transactions/" : "/v1/players/",
                foreign_id(f->other_case[field], id).base, "");
    if (role != NULL) {
        ctl_path_add(path, sizeof path, role, foreign_id(counterpart, id).base);
        ctl_path_add(path, sizeof path, "player", foreign_id(player, id).base);
    }
    f->request_error = ctl_look(f->ctl, path, &reply);
    const bool exists = reply.status == 200;

    ctl_reply_release(&reply);
    if (exists) {
        f->case_look_ups = CASE_LOOK_UPS_MAX;
    }
    return exists ? csv_cell_error(&f->table, f->columns[field], fault,
                                   "is in the ledger in the other case, and would be there twice; "
                                   "change --%s, or see docs/integrating/migration.md#go-back",
                                   case_option(field))
                  : 0;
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
    c->minor_places = MIN(csv_minor_places(slice_of(code), c->scale), NANOS_SCALE);
    ctl_reply_release(&reply);
    return c->scale >= 0 ? c : NULL;
}

int player_file_currency(struct player_file *f, struct import_currency **out, struct fault *fault)
{
    struct slice code = player_file_text(f, IMPORT_CURRENCY);
    char upper[SHORT_ID_MAX + 1] = "";

    if (code.len == 0) {
        code = slice_of(ctl_option(f->ctl, "currency"));
    }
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
    struct slice id = player_file_text(f, field);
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
        json_object_set(f->known, path,
                        reply.status == 200 && reply.body != NULL ? reply.body : json_null());
        ctl_reply_release(&reply);
    }
    const json_t *found = json_object_get(f->known, path);

    if (!json_is_object(found)) {
        csv_cell_error(&f->table, f->columns[field], fault, "is not a %s; see `florinctl %s list`",
                       noun, thing);
        return NULL;
    }
    return ctl_text(json_object_get(found, "dialect"), "name");
}

bool player_file_exclusion_lasts(const struct player_file *f)
{
    const struct slice id = player_file_text(f, IMPORT_RULE_SET);
    char path[128];

    snprintf(path, sizeof path, "/v1/rule-sets/%.*s", (int)id.len, id.base);
    return ctl_number(json_object_get(f->known, path), "return_wait_s") > 0;
}

/* Reads a limit that is written as a dash. A dash usually means no limit, but a spreadsheet's
 * accounting format writes zero as a dash between spaces. Such a padded dash therefore needs
 * --dash. */
static int read_dash(const struct player_file *f, int column, const struct import_currency *c,
                     nanos *out, struct fault *fault)
{
    const char *meaning = ctl_option(f->ctl, "dash");

    if (meaning == NULL && f->table.row.padded_dash && c != NULL) {
        csv_cell_error(&f->table, column, fault,
                       "is ambiguous; set --dash to zero if it allows nothing, as in an "
                       "accounting format, or to none if there is no limit");
        return csv_ask(&f->table, fault, "--dash MEANING");
    }
    if (meaning != NULL && strcmp(meaning, "zero") == 0 && c != NULL) {
        *out = 0;
    }
    return 0;
}

static void note_scaled(struct player_file *f, int field, const struct import_currency *c,
                        nanos amount)
{
    char *example = f->scaled[c->minor_places], text[NANOS_TEXT_MAX];
    const struct slice cell = player_file_text(f, field);

    if (f->unit.places > 0 && amount > 0 && example[0] == '\0') {
        snprintf(example, sizeof *f->scaled, "line %" PRIu64 ": '%.*s' is read as %s %.12s",
                 f->table.row.line, csv_excerpt(cell, 32), cell.base, nanos_format(amount, 0, text),
                 c->code);
    }
}

static void note_amount(struct player_file *f, int field, nanos amount)
{
    const bool has_fraction =
        amount % nanos_unit(0) != 0 || csv_has_fraction(player_file_text(f, field));

    f->all_amounts.count++;
    f->all_amounts.has_fraction |= has_fraction;
    f->main_amounts.count += field == IMPORT_BALANCE;
    f->main_amounts.has_fraction |= field == IMPORT_BALANCE && has_fraction;
}

/* No header tells whether 1000 means 1000.00 or 10.00. A few whole amounts under one of Florin's
 * own names are what a person types, and twenty are an export. Whole limits beside balances such as
 * 35.50 are ordinary. */
int player_file_check_unit(const struct player_file *f, struct fault *fault)
{
    const struct import_amounts *own = &f->main_amounts, *all = &f->all_amounts;
    const bool has_own_name =
        f->mapped[IMPORT_BALANCE] == NULL && f->columns[IMPORT_BALANCE] != CSV_NO_COLUMN;
    const uint64_t own_min = has_own_name ? WHOLE_AMOUNTS_MIN : 1;
    const bool are_whole = (own->count >= own_min && !own->has_fraction) ||
                           (all->count >= WHOLE_AMOUNTS_MIN && !all->has_fraction);

    if (!are_whole || f->unit.places != CSV_NO_UNIT || f->unit.column != CSV_NO_COLUMN) {
        return 0;
    }
    fault_set(fault,
              "no amount has a fraction. If they are in cents, set --amount-scale 2 or --map "
              "unit=COLUMN; --amount-scale 0 confirms whole units");
    return csv_ask(&f->table, fault, CSV_UNIT_OPTION);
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
    if (player_file_text(f, field).len == 0 ||
        (is_limit && csv_name_in(player_file_text(f, field), "none|no limit|unlimited"))) {
        return 0;
    }
    if (c == NULL) {
        return csv_cell_error(t, column, fault,
                              "has no currency; add a currency column or use --currency");
    }
    if (csv_amount_in_unit(t, column, f->unit, slice_of(c->code), c->scale, out, fault) != 0) {
        return -1;
    }
    note_scaled(f, field, c, *out);
    if (c->scale > 0 && *out > 0) {
        note_amount(f, field, *out);
    }
    nanos unit = nanos_unit((unsigned)c->scale);
    if (*out < 0) {
        return csv_cell_error(
            t, column, fault, "is negative; %s",
            f->form == &player_form && field == IMPORT_BALANCE
                ? "if the player owes it, move it without its sign to a column of "
                  "its own, and give --map debt=COLUMN"
                : "amounts must be zero or more, so remove the sign if it only "
                  "shows the direction");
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
