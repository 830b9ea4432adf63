/* Validates a row of the previous wallet's transactions, and converts the row for the API.
 *
 * An imported transaction moves no money. It lets Florin recognize a later retry, win or rollback
 * from the provider or gateway. Two kinds of wrong row would therefore cost money, and are refused
 * where the file shows a sign of them:
 * - The id is not the one that was sent, or a spreadsheet has reformatted it. A retry of a win of
 *   25 would not find the row, and would pay the 25 again.
 * - A credit is still pending. The gateway's later report of a deposit of 100 would count as a
 *   retry, and the 100 would never be paid.
 *
 * A pending credit is recognized by English words in an ignored column.
 * A file without such a sign passes, so the operator must leave pending and rejected rows out.
 * --literal-ids accepts an id that looks reformatted. Each row is judged
 * alone here; transaction_check.c checks the links between rows. */
#include "cluster-config/ctl/files/import/transaction_file.h"

#include <ctype.h>
#include <inttypes.h>

#include "statemachine/files/csv/headers.h"

enum { BET, WIN, ROLLBACK, DEPOSIT, REFUND, CHARGEBACK, REVERSAL };

const char *const transaction_types[IMPORT_TYPES] = {"bet",    "win",        "rollback", "deposit",
                                                     "refund", "chargeback", "reversal"};

#define PENDING                                                                                    \
    "pending|unconfirmed|not confirmed|processing|in progress|initiated|waiting|"                  \
    "pending confirmation|pending payment|pending approval|payment pending|awaiting payment|"      \
    "awaiting confirmation"

static const char *pending_words(struct slice header)
{
    if (csv_header_matches(
            header, "kyc|verif|mail|phone|player|user|account|bonus|wager|round|"
                    "settle|dispute|refund|charge ?back|withdraw|" CSV_WORD("aml|bets|count"))) {
        return NULL; /* the column is not about the transaction's own credit */
    }
    if (csv_header_matches(header, CSV_WORD(PENDING))) {
        return PENDING "|1|t|true|y|yes";
    }
    return csv_header_matches(header, "^((is|was|payment|deposit|txn?) "
                                      "?)?(confirmed|captured|cleared|credited|booked|posted|"
                                      "completed?|paid|processed|approved)( ?flag)?$")
               ? PENDING "|0|0.0|f|false|n|no"
               : PENDING;
}

#define HEADER(name, ...) #name,

const struct import_form transaction_form = {
    .names = {"player|player_id|user_id", "currency|currency_code", "amount",
              [IMPORT_UNTIL] = "at|created_at|booked_at|timestamp", [IMPORT_UNIT] = "unit",
              [IMPORT_TYPE] = "type|transaction_type", "id|transaction_id", "provider", "gateway",
              "bet|bet_id", "original|original_id", "reference|ref_id", "round|round_id",
              "game|game_id", "kind", PROVIDER_FIELDS(HEADER)},
    /* If a bet's `payout` of 25 were dropped, the provider's retry of that win would pay 25 again.
     * If its `status` of `rejected` were dropped, a rollback would return a stake that was never
     * taken. */
    .unread_advice = "`florinctl help import transactions` lists the fields. Every row counts as "
                     "one applied transaction. If a column says how a transaction ended, leave out "
                     "the pending and rejected rows, and give each win and rollback a row of its "
                     "own, before you ignore it",
    .pending_words = pending_words,
    .id = IMPORT_ID,
};

/* A file may have one column for providers and gateways, and one for bets and originals. */
static int either(const struct slice *cells, int field, int other)
{
    return cells[field].len > 0 || cells[other].len == 0 ? field : other;
}

/* Refuses a row whose `id` may not be the id that the provider or gateway sent, because a retry
 * would then be booked again. An export often has the old wallet's own number as `id`. The sign of
 * that is the real id in a column for which the row's type has no use. */
static int check_ids(const struct player_file *f, int type, struct row_links *row,
                     const char *dialect, struct fault *fault)
{
    const struct csv_table *t = &f->table;
    const bool has_references = strcmp(dialect, "evolution") == 0;
    const bool begins = type == BET || type == DEPOSIT;

    /* An export may say "none" by repeating the id, or with 0. */
    if (begins && (slice_equal(row->target, row->id) || slice_is(row->target, "0"))) {
        row->target.len = 0;
    }
    if (!has_references && slice_equal(row->reference, row->id)) {
        row->reference.len = 0;
    }
    const char *stray = !has_references && row->reference.len > 0 ? "a reference"
                        : begins && row->target.len > 0           ? "a bet or original"
                                                                  : NULL;

    if (stray != NULL) {
        return fault_set(fault,
                         "line %" PRIu64 ": a %s of '%s' cannot have %s; use --map id=COLUMN if "
                         "that is the id that it sent, or else empty the cell",
                         t->row.line, transaction_types[type], row->counterpart.base, stray);
    }
    if (type == BET && has_references && row->reference.len == 0) {
        return fault_set(fault, "line %" PRIu64 ": the bet lacks reference, Evolution's refId",
                         t->row.line);
    }
    if (type == DEPOSIT && strcmp(dialect, "stripe") == 0 && !t->options.literal_ids &&
        strncmp(row->id.base, "pi_", 3) != 0) {
        return csv_cell_error(t, f->columns[IMPORT_ID], fault,
                              "is not the id of a payment intent; expected pi_...");
    }
    return 0;
}

/* Writes the cells that mean something in a row of this type. `cells` is indexed by field. */
static int write_cells(struct player_file *f, int type, const struct slice *cells, struct writer *w,
                       struct row_links *links, struct fault *fault)
{
    const bool plays = type <= ROLLBACK, undoes = type == ROLLBACK || type == REVERSAL;
    const char *role = plays ? "provider" : "gateway";
    int owner = plays ? either(cells, IMPORT_PROVIDER, IMPORT_GATEWAY)
                      : either(cells, IMPORT_GATEWAY, IMPORT_PROVIDER);
    struct slice target = cells[type == WIN ? either(cells, IMPORT_BET, IMPORT_ORIGINAL)
                                            : either(cells, IMPORT_ORIGINAL, IMPORT_BET)];
    const char *missing = !long_id_valid(cells[IMPORT_PLAYER])               ? "a valid player id"
                          : cells[owner].len == 0                            ? role
                          : type > WIN && type != DEPOSIT && target.len == 0 ? "original"
                          : !undoes && cells[IMPORT_ID].len == 0             ? "id"
                          : !undoes && csv_text(&f->table, f->columns[IMPORT_BALANCE]).len == 0
                              ? "amount"
                              : NULL;
    enum win_kind kind = WIN_FREESPIN;

    if (missing != NULL) {
        return fault_set(fault,
                         "line %" PRIu64 ": the %s lacks %s; fill it in, or use --map FIELD=COLUMN",
                         f->table.row.line, transaction_types[type], missing);
    }
    while (kind > WIN_PLAIN && !csv_name_in(cells[IMPORT_KIND], win_kind_name(kind))) {
        kind--;
    }
    if (type <= WIN && kind == WIN_PLAIN && cells[IMPORT_KIND].len > 0 &&
        !csv_name_in(cells[IMPORT_KIND], "bet|win")) {
        return csv_cell_error(&f->table, f->columns[IMPORT_KIND], fault,
                              "is not a kind; expected jackpot, promo, freespin or nothing");
    }
    const char *dialect = player_file_known(f, owner, role, fault);

    *links = (struct row_links){cells[owner],     cells[IMPORT_PLAYER], cells[IMPORT_ID],
                                .target = target, type == BET,          undoes};
    links->reference = cells[IMPORT_REFERENCE];
    if (dialect == NULL && (type == REFUND || type == REVERSAL)) {
        const struct fault unknown = *fault;

        fault_set(fault, "%s. A provider's refund has the type rollback", unknown.text);
    }
    if (dialect == NULL || check_ids(f, type, links, dialect, fault) != 0 ||
        player_file_check_case(f, role, links->counterpart, links->player, fault) != 0) {
        return -1;
    }
    writer_put_string(w, "type", transaction_types[type]);
    writer_put_given(w, "id", cells[IMPORT_ID]);
    writer_put_text(w, "player", cells[IMPORT_PLAYER]);
    writer_put_text(w, role, cells[owner]);
    writer_put_given(w, type == WIN ? "bet" : "original", links->target);
    if (plays) {
        writer_put_given(w, "reference", links->reference);
        writer_put_given(w, "round", cells[IMPORT_ROUND]);
        writer_put_given(w, "game", cells[IMPORT_GAME]);
    }
    if (type <= WIN) {
        writer_put_given(w, "kind", slice_of(kind != WIN_PLAIN ? win_kind_name(kind) : ""));
        for (int field = IMPORT_FIRST_PROVIDED; field < IMPORT_FIELDS; field++) {
            writer_put_given(w, transaction_form.names[field], cells[field]);
        }
    }
    return 0;
}

/* Judges the cells that are not imported, including ignored ones, and refuses a credit that such a
 * cell calls pending. Suppose that a pending deposit of 100 were imported, although the opening
 * balance lacks it. Florin would take the gateway's later report for a retry, and never pay the
 * 100. A pending bet is harmless: it is just an open bet. */
static int check_unread(const struct player_file *f, int type, const char *currency,
                        struct fault *fault)
{
    const struct csv_table *t = &f->table;
    const bool is_credit = type == DEPOSIT || type == WIN || type == ROLLBACK || type == REVERSAL;
    const int dropped = f->dropped[IMPORT_CURRENCY];

    for (int i = 0; is_credit && i < t->row.n_cells; i++) {
        if (f->pending_words[i] != NULL && csv_name_in(csv_text(t, i), f->pending_words[i])) {
            return csv_cell_error(
                t, i, fault,
                "says that the %s is pending, and once imported it would never be credited. Leave "
                "out the pending and rejected rows. If the balance does include it, empty the cell",
                transaction_types[type]);
        }
    }
    return csv_is_currency_code(csv_text(t, dropped))
               ? csv_check_dropped(t, dropped, slice_of(currency), fault)
               : 0;
}

/* Whether the row is a total. A label alone does not decide, because a player or game may be named
 * "Total Eclipse". A row with such a label is therefore no total if it has an id, or a word as its
 * type. With the label "Total" alone, the row is no total if it has both. */
static bool is_total_row(const struct player_file *f)
{
    const struct csv_table *t = &f->table;
    const int label = csv_total_label(t), type = f->columns[IMPORT_TYPE];
    const bool has_type = label != type && csv_has_own_value(t, type) &&
                          isalpha((unsigned char)csv_text(t, type).base[0]);
    const bool has_id =
        label != f->columns[IMPORT_ID] && csv_has_own_value(t, f->columns[IMPORT_ID]);

    return label != CSV_NO_COLUMN && has_type + has_id <= csv_is_total_word(t->row.cells[label]);
}

int transaction_file_row(struct player_file *f, struct writer *w, struct spooled_row *row,
                         struct row_links *links, struct fault *fault)
{
    struct csv_table *t = &f->table;
    struct slice cells[IMPORT_FIELDS];
    struct import_currency *currency = NULL;
    char text[NANOS_TEXT_MAX];
    struct csv_date at;
    nanos amount = -1;
    int type = 0;

    while (type < IMPORT_TYPES &&
           !csv_name_in(csv_text(t, f->columns[IMPORT_TYPE]), transaction_types[type])) {
        type++;
    }
    if (type == IMPORT_TYPES) {
        return is_total_row(f)
                   ? 0
                   : csv_cell_error(t, f->columns[IMPORT_TYPE], fault,
                                    "is not a type; expected bet, win, rollback, deposit, refund, "
                                    "chargeback or reversal");
    }
    for (int i = IMPORT_PLAYER; i < IMPORT_FIELDS; i = i == IMPORT_PLAYER ? IMPORT_ID : i + 1) {
        cells[i] = csv_text(t, f->columns[i]); /* NULL is no bet, even under --literal-ids */
        if ((i <= IMPORT_ID || cells[i].len > 0) && player_file_id(f, i, &cells[i], fault) != 0) {
            return -1;
        }
        if (cells[i].len > IMPORT_CELL_BYTES_MAX) {
            return csv_cell_error(t, f->columns[i], fault, "has over %d bytes",
                                  IMPORT_CELL_BYTES_MAX);
        }
    }
    if (csv_check_complete(t, fault) != 0 || write_cells(f, type, cells, w, links, fault) != 0 ||
        player_file_currency(f, &currency, fault) != 0 ||
        player_file_amount(f, IMPORT_BALANCE, currency, &amount, fault) != 0) {
        return -1;
    }
    if (currency == NULL) {
        return fault_set(fault, "line %" PRIu64 " has no currency; see --currency", t->row.line);
    }
    links->may_bar = type == ROLLBACK && amount == 0;
    writer_put_string(w, "currency", currency->code);
    writer_put_given(w, "amount", slice_of(amount < 0 ? "" : nanos_format(amount, 0, text)));
    *row = (struct spooled_row){&currency->transactions[type], amount < 0 ? 0 : amount,
                                .follows = type == ROLLBACK};
    if (csv_text(t, f->columns[IMPORT_UNTIL]).len > 0) {
        if (csv_date(t, f->columns[IMPORT_UNTIL], &at, fault) != 0) {
            return -1;
        }
        row->at_ms = csv_date_start_ms(at, f->zone) / 1000 * 1000;
    }
    return check_unread(f, type, currency->code, fault);
}
