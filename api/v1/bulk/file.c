/* Reads the rows of a bulk job from a table; file.h has the contract.
 *
 * A column that is not read might say that its row must not be paid, so it refuses the file. Two
 * files that Florin writes are known with all their columns:
 * - The exceptions report is the file of a job that resolves.
 * - A job's saved result gives the rows that were left over. To a lock or an unlock, it gives the
 *   rows that were applied: a player whom someone else had locked before thus stays locked. */
#include "api/v1/bulk/file.h"

#include <ctype.h>
#include <inttypes.h>
#include <sys/param.h>

#include "statemachine/files/csv/unread.h"
#include "statemachine/types/dialect/foreign_id.h"

#define REPORT_COLUMNS "at|shard|kind|provider|gateway|original|round|key|reason"
#define RESULT_COLUMNS "code|notices|seq|available|held|bonus|debt|written off"

static const char *const usual_headers[BULK_COLUMNS] = {
    [BULK_PLAYER] = "player|player id|user|user id",
    [BULK_CURRENCY] = "currency",
    [BULK_AMOUNT] = "amount",
    [BULK_ID] = "id|reference",
};

struct reader {
    const struct bulk_file *file;
    struct csv_table table;
    int columns[BULK_COLUMNS];
    int seq, state; /* the columns of the report and of a saved result, or CSV_NO_COLUMN */
    struct fault *fault;
};

/* ---- The header ---- */

static const char *headers_of(const struct bulk_file *file, enum bulk_column column)
{
    return file->headers[column] != NULL ? file->headers[column] : usual_headers[column];
}

static bool is_column(const void *file, struct slice name)
{
    for (enum bulk_column column = 0; column < BULK_COLUMNS; column++) {
        if (csv_name_in(name, headers_of(file, column))) {
            return true;
        }
    }
    return false;
}

static bool is_needed(const struct bulk_file *file, enum bulk_column column)
{
    if (column == BULK_PLAYER || file->headers[column] != NULL) {
        return true;
    }
    return bulk_moves_money(file->operation) &&
           (column == BULK_AMOUNT || (column == BULK_CURRENCY && file->currency.len == 0) ||
            (column == BULK_ID && bulk_names_entries(file->operation)));
}

static int find_column(struct reader *r, enum bulk_column column)
{
    const char *headers = headers_of(r->file, column), *field = usual_headers[column];

    if (csv_table_find(&r->table, headers, &r->columns[column], r->fault) != 0) {
        return -1;
    }
    if (r->columns[column] == CSV_NO_COLUMN && is_needed(r->file, column)) {
        return fault_set(r->fault, "there is no column '%.*s'; give --map '%.*s=COLUMN'%s",
                         (int)MIN(strcspn(headers, "|"), CSV_LABEL_MAX), headers,
                         (int)strcspn(field, "|"), field,
                         column == BULK_CURRENCY ? ", or --currency" : "");
    }
    csv_table_use(&r->table, r->columns[column]);
    return 0;
}

static void use_columns(struct csv_table *t, const char *names)
{
    for (int i = 0; i < t->header.n_cells; i++) {
        csv_table_use(t, csv_name_in(t->header.cells[i], names) ? i : CSV_NO_COLUMN);
    }
}

static int find_own_columns(struct reader *r)
{
    struct csv_table *t = &r->table;
    int notices;

    if (csv_table_find_first(t, "notices", &notices, r->fault) != 0 ||
        (notices != CSV_NO_COLUMN && csv_table_find_first(t, "state", &r->state, r->fault) != 0)) {
        return -1;
    }
    if (r->file->operation != BULK_RESOLVE) {
        use_columns(t, r->state != CSV_NO_COLUMN ? "state|" RESULT_COLUMNS : "");
        return 0;
    }
    use_columns(t, "seq|" REPORT_COLUMNS);
    if (csv_table_find_first(t, "seq", &r->seq, r->fault) != 0) {
        return -1;
    }
    return r->seq != CSV_NO_COLUMN && r->state == CSV_NO_COLUMN
               ? 0
               : fault_set(r->fault, "expected the report `exceptions`, with its column seq");
}

static int check_unread(struct reader *r)
{
    struct csv_unread unread = {0};
    char label[CSV_LABEL_MAX + 1];

    if (csv_unread_scan(&unread, &r->table, r->columns[BULK_PLAYER], r->fault) != 0) {
        return -1;
    }
    for (int i = 0; i < CSV_COLUMNS_MAX; i++) {
        if (unread.lines[i] != 0) {
            return fault_set(r->fault,
                             "line %" PRIu64 " has '%s' in the unread column '%s'; if no value "
                             "there says that its row must be left out, --ignore the column",
                             unread.lines[i], unread.examples[i],
                             csv_column_label(&r->table, i, label));
        }
    }
    return 0;
}

static int read_header(struct reader *r)
{
    for (enum bulk_column column = 0; column < BULK_COLUMNS; column++) {
        if (find_column(r, column) != 0) {
            return -1;
        }
    }
    if (r->columns[BULK_AMOUNT] != CSV_NO_COLUMN) {
        r->table.amounts.columns[r->columns[BULK_AMOUNT]] = true;
    }
    return find_own_columns(r) != 0 ? -1 : check_unread(r);
}

/* ---- A row ---- */

/* A label such as "Total:North" in the column of players may be a player, who must not be lost. */
static bool is_total(const struct reader *r)
{
    const struct csv_table *t = &r->table;
    const int label = csv_total_label(t), player = r->columns[BULK_PLAYER];

    if (label == CSV_NO_COLUMN || !csv_has_own_value(t, player)) {
        return label != CSV_NO_COLUMN;
    }
    return label == player &&
           (csv_is_total_word(t->row.cells[label]) || !long_id_valid(t->row.cells[label]));
}

/* Returns 1 if the row of a saved result belongs to the new job, 0 or -1. */
static int is_wanted(const struct reader *r)
{
    const struct slice text = csv_text(&r->table, r->state);

    for (enum bulk_row_state state = 0; state < BULK_ROW_STATES; state++) {
        if (slice_is(text, bulk_row_state_name(state))) {
            return bulk_moves_money(r->file->operation)
                       ? state != BULK_APPLIED && state != BULK_ALREADY_DONE
                       : state == BULK_APPLIED;
        }
    }
    return csv_cell_error(&r->table, r->state, r->fault, "is no state of a job's row");
}

/* Takes the code as it is written, or else in capitals, which go to `storage`. Returns 1, 0 or -1.
 */
static int find_currency(const struct bulk_file *file, struct slice code, struct bulk_row *row,
                         char storage[static CURRENCY_CODE_MAX])
{
    if (!id_valid(code) || code.len > CURRENCY_CODE_MAX) {
        return 0;
    }
    const int found = file->find_scale(file->context, code, &row->scale);

    for (size_t i = 0; i < code.len; i++) {
        storage[i] = (char)toupper((unsigned char)code.base[i]);
    }
    row->currency = found != 0 ? code : (struct slice){storage, code.len};
    return found != 0 ? found : file->find_scale(file->context, row->currency, &row->scale);
}

static int read_currency(const struct reader *r, struct bulk_row *row,
                         char storage[static CURRENCY_CODE_MAX])
{
    const struct slice given = r->file->currency;
    const int column = r->columns[BULK_CURRENCY];
    const struct slice cell = csv_text(&r->table, column);

    if (given.len > 0 && cell.len > 0 && !csv_same_name(cell, given)) {
        return csv_cell_error(&r->table, column, r->fault, "differs from --currency");
    }
    const int found = find_currency(r->file, given.len > 0 ? given : cell, row, storage);

    if (found != 0) {
        return MIN(found, 0);
    }
    return given.len > 0
               ? fault_set(r->fault, "--currency is no currency of the ledger")
               : csv_cell_error(&r->table, column, r->fault, "is no currency of the ledger");
}

static int read_amount(struct reader *r, struct bulk_row *row)
{
    const enum bulk_operation operation = r->file->operation;
    const int column = r->columns[BULK_AMOUNT];
    const nanos unit = nanos_unit(row->scale);
    nanos amount;

    if (csv_amount(&r->table, column, row->currency, row->scale, &amount, r->fault) != 0) {
        return -1;
    }
    if (amount % unit != 0) {
        return csv_cell_error(&r->table, column, r->fault,
                              "has more than the currency's %u decimal places; round it",
                              row->scale);
    }
    if (MAX(amount, -amount) / unit > INT64_MAX) {
        return csv_cell_error(&r->table, column, r->fault, "is too large");
    }
    if (amount < 0 && operation != BULK_CORRECTION && operation != BULK_RESOLVE) {
        return csv_cell_error(&r->table, column, r->fault, "must not be negative");
    }
    row->amount_minor = (int64_t)(amount / unit);
    return 0;
}

/* The report has the ledger's own ids. Any other file may have those of the provider. */
static int read_id(struct reader *r, struct bulk_row *row, char storage[static ID_MAX + 1])
{
    const enum bulk_operation operation = r->file->operation;
    struct csv_table *t = &r->table;

    if (csv_id(t, r->columns[BULK_ID], &row->id, r->fault) != 0) {
        return -1;
    }
    if (operation != BULK_RESOLVE) {
        row->id = foreign_id(row->id, storage);
    } else if (slice_number(csv_text(t, r->seq), &row->seq) != 0 || row->seq == 0) {
        return csv_cell_error(t, r->seq, r->fault, "is no seq");
    }
    return bulk_names_entries(operation) && (row->id.len == 0 || row->id.len > RECORD_ID_MAX)
               ? csv_cell_error(t, r->columns[BULK_ID], r->fault, "is no id of an entry")
               : 0;
}

static int read_row(struct reader *r)
{
    const struct bulk_file *file = r->file;
    const bool moves_money = bulk_moves_money(file->operation);
    struct bulk_row row = {.amount_minor = 0};
    struct csv_table *t = &r->table;
    char id[ID_MAX + 1], currency[CURRENCY_CODE_MAX];

    const int wanted = r->state != CSV_NO_COLUMN ? is_wanted(r) : !is_total(r);

    if (wanted < 1) {
        return wanted;
    }
    if (csv_check_complete(t, r->fault) != 0 ||
        csv_id(t, r->columns[BULK_PLAYER], &row.player, r->fault) != 0) {
        return -1;
    }
    if (!long_id_valid(row.player)) {
        return csv_cell_error(t, r->columns[BULK_PLAYER], r->fault, "is no player's id");
    }
    if (moves_money && (read_currency(r, &row, currency) != 0 || read_amount(r, &row) != 0 ||
                        read_id(r, &row, id) != 0)) {
        return -1;
    }
    /* A spreadsheet of cashback also lists the players who get none. */
    return moves_money && row.amount_minor == 0 && file->operation != BULK_RESOLVE
               ? 0
               : file->add_row(file->context, &row, t->row.line);
}

int bulk_file_read(const struct bulk_file *file, struct fault *fault)
{
    struct reader r = {.file = file, .seq = CSV_NO_COLUMN, .state = CSV_NO_COLUMN, .fault = fault};
    struct csv_options options = file->options;

    fault->text[0] = '\0';
    FILE *text =
        file->bytes.len > 0 ? fmemopen((void *)file->bytes.base, file->bytes.len, "r") : NULL;

    if (text == NULL) {
        return fault_set(fault, "it is empty");
    }
    options.is_column = is_column;
    options.context = file;
    options.one_cell_is_row = !bulk_moves_money(file->operation);
    int rc = csv_table_open(&r.table, text, &options, fault) != 0 ? -1 : read_header(&r);

    while (rc == 0 && (rc = csv_table_next(&r.table, fault)) == 1) {
        fault->text[0] = '\0';
        rc = read_row(&r);
    }
    csv_table_close(&r.table);
    fclose(text);
    return rc;
}
