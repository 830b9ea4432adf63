/* Reads the rows of a bulk job from a table; file.h has the contract.
 *
 * statemachine/files/bulk_table.c finds the columns. Two files that Florin writes can be read:
 * - The exceptions report is the file of a job that resolves.
 * - A job's saved result gives the rows that were left over. To a lock or an unlock, it gives the
 *   rows that were applied: a player whom someone else had locked before thus stays locked.
 *
 * Unlike an import, a job does not ask whether whole amounts are cents. Whole euros are ordinary
 * here, so staff would answer by habit, and the job's preview shows its total. */
#include "api/v1/bulk/file.h"

#include <ctype.h>
#include <sys/param.h>

#include "statemachine/types/dialect/foreign_id.h"

struct reader {
    const struct bulk_file *file;
    struct bulk_table found;
    struct fault *fault;
};

/* A label such as "Total:North" in the column of players may be a player, who must not be lost. */
static bool is_total(const struct reader *r)
{
    const struct csv_table *t = &r->found.table;
    const int label = csv_total_label(t), player = r->found.columns[BULK_PLAYER];

    if (label == CSV_NO_COLUMN || !csv_has_own_value(t, player)) {
        return label != CSV_NO_COLUMN;
    }
    return label == player &&
           (csv_is_total_word(t->row.cells[label]) || !long_id_valid(t->row.cells[label]));
}

/* Returns 1 if the row of a saved result belongs to the new job, 0 or -1. */
static int is_wanted(const struct reader *r)
{
    const struct slice text = csv_text(&r->found.table, r->found.state);

    /* Such a row has been booked in another way, so a new job would pay it a second time. */
    if (slice_is(csv_text(&r->found.table, r->found.code),
                 verdict_code(VERDICT_IDEMPOTENCY_CONFLICT))) {
        return 0;
    }
    for (enum bulk_row_state state = 0; state < BULK_ROW_STATES; state++) {
        if (slice_is(text, bulk_row_state_name(state))) {
            return bulk_moves_money(r->file->operation)
                       ? state != BULK_APPLIED && state != BULK_ALREADY_DONE
                       : state == BULK_APPLIED;
        }
    }
    return csv_cell_error(&r->found.table, r->found.state, r->fault, "is no state of a job's row");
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
    const int column = r->found.columns[BULK_CURRENCY];
    const struct slice cell = csv_text(&r->found.table, column);

    if (given.len > 0 && cell.len > 0 && !csv_same_name(cell, given)) {
        return csv_cell_error(&r->found.table, column, r->fault, "differs from --currency");
    }
    const int found = find_currency(r->file, given.len > 0 ? given : cell, row, storage);

    if (found != 0) {
        return MIN(found, 0);
    }
    return given.len > 0
               ? fault_set(r->fault, "--currency is no currency of the ledger")
               : csv_cell_error(&r->found.table, column, r->fault, "is no currency of the ledger");
}

static int read_amount(struct reader *r, struct bulk_row *row)
{
    const enum bulk_operation operation = r->file->operation;
    const int column = r->found.columns[BULK_AMOUNT];
    const nanos unit = nanos_unit(row->scale);
    nanos amount;

    if (csv_amount(&r->found.table, column, row->currency, row->scale, &amount, r->fault) != 0) {
        return -1;
    }
    if (r->found.names_minor_unit && row->scale > 0 && amount != 0) {
        return csv_cell_error(&r->found.table, column, r->fault,
                              "may be in minor units; write 35.50 for 3550 cents, and rename the "
                              "column");
    }
    if (amount % unit != 0) {
        return csv_cell_error(&r->found.table, column, r->fault,
                              "has more than the currency's %u decimal places; round it",
                              row->scale);
    }
    if (MAX(amount, -amount) / unit > INT64_MAX) {
        return csv_cell_error(&r->found.table, column, r->fault, "is too large");
    }
    if (amount < 0 && operation != BULK_CORRECTION && operation != BULK_RESOLVE) {
        return csv_cell_error(&r->found.table, column, r->fault, "must not be negative");
    }
    row->amount_minor = (int64_t)(amount / unit);
    return 0;
}

/* The report has the ledger's own ids. Any other file may have those of the provider. */
static int read_id(struct reader *r, struct bulk_row *row, char storage[static ID_MAX + 1])
{
    const enum bulk_operation operation = r->file->operation;
    struct csv_table *t = &r->found.table;

    if (csv_id(t, r->found.columns[BULK_ID], &row->id, r->fault) != 0) {
        return -1;
    }
    if (operation != BULK_RESOLVE) {
        row->id = foreign_id(row->id, storage);
    } else if (slice_number(csv_text(t, r->found.seq), &row->seq) != 0 || row->seq == 0) {
        return csv_cell_error(t, r->found.seq, r->fault, "is no seq");
    }
    return bulk_names_entries(operation) && (row->id.len == 0 || row->id.len > RECORD_ID_MAX)
               ? csv_cell_error(t, r->found.columns[BULK_ID], r->fault, "is no id of an entry")
               : 0;
}

static int read_row(struct reader *r)
{
    const struct bulk_file *file = r->file;
    const bool moves_money = bulk_moves_money(file->operation);
    struct bulk_row row = {.amount_minor = 0};
    struct csv_table *t = &r->found.table;
    char id[ID_MAX + 1], currency[CURRENCY_CODE_MAX];

    const int wanted = r->found.state != CSV_NO_COLUMN ? is_wanted(r) : !is_total(r);

    if (wanted < 1) {
        return wanted;
    }
    if (csv_check_complete(t, r->fault) != 0 ||
        csv_id(t, r->found.columns[BULK_PLAYER], &row.player, r->fault) != 0) {
        return -1;
    }
    if (!long_id_valid(row.player)) {
        return csv_cell_error(t, r->found.columns[BULK_PLAYER], r->fault, "is no player's id");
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
    const enum bulk_operation operation = file->operation;
    const struct bulk_form form = {bulk_moves_money(operation), bulk_names_entries(operation),
                                   operation == BULK_RESOLVE, file->currency.len > 0,
                                   file->headers};
    struct reader r = {.file = file, .fault = fault};

    fault->text[0] = '\0';
    FILE *text =
        file->bytes.len > 0 ? fmemopen((void *)file->bytes.base, file->bytes.len, "r") : NULL;

    if (text == NULL) {
        return fault_set(fault, "it is empty");
    }
    int rc = bulk_table_open(&r.found, text, &form, file->options, fault);

    while (rc == 0 && (rc = csv_table_next(&r.found.table, fault)) == 1) {
        fault->text[0] = '\0';
        rc = read_row(&r);
    }
    csv_table_close(&r.found.table);
    fclose(text);
    return rc;
}
