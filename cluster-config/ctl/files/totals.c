#include "cluster-config/ctl/files/totals.h"

#include <inttypes.h>

enum { LINES_SHOWN = 10 };

/* The ways in which a label can differ from ids, and a total's row from those of players. */
enum trait {
    ID_LACKS_DIGIT,
    ID_HAS_CAPITAL,
    ID_HAS_SPACE,
    ID_NOT_ASCII,
    CELL_EMPTY, /* + column */
    TRAITS = CELL_EMPTY + CSV_COLUMNS_MAX,
};

/* Some rows of one currency. */
struct tally {
    nanos sum;
    uint64_t rows, funded;
};

struct search {
    struct player_file *file;
    uint64_t rows, with_trait[TRAITS];
    struct balances {
        struct tally all, above; /* above the current row */
        nanos largest, second_largest;
        nanos unlike_sum; /* of the rows so far that are unlike the others */
        uint64_t suspects;
        bool after_total;
    } of[IMPORT_CURRENCIES_MAX];
    bool has_label;          /* some total has a known one */
    uint64_t last_line;      /* of the file; 0 if that row is a total */
    bool ends_with_footer;   /* the last row has no balance */
    uint64_t suspects;       /* rows that could be totals */
    uint64_t unskippable;    /* the line of the first that is not a currency's closing sum */
    bool same_id, any_alike; /* of the suspects; alike: it has no rare trait */
    char lines[LINES_SHOWN * sizeof ", 18446744073709551615"];
};

/* Returns the number of traits that this file's rows can have. */
static int read_traits(const struct player_file *f, const struct player_row *row,
                       bool has[static TRAITS])
{
    const struct csv_table *t = &f->table;

    memset(has, 0, CELL_EMPTY * sizeof *has);
    has[ID_LACKS_DIGIT] = true;
    for (size_t i = 0; i < row->player.len; i++) {
        unsigned char c = (unsigned char)row->player.base[i];

        has[ID_LACKS_DIGIT] &= c < '0' || c > '9';
        has[ID_HAS_CAPITAL] |= c >= 'A' && c <= 'Z';
        has[ID_HAS_SPACE] |= c == ' ';
        has[ID_NOT_ASCII] |= c >= 0x80;
    }
    for (int i = 0; i < t->header.n_cells; i++) {
        has[CELL_EMPTY + i] = !csv_has_own_value(t, i);
    }
    /* That other players have restrictions says nothing about a row without any. */
    for (int field = IMPORT_STATUS; field < IMPORT_FIELDS; field++) {
        if (f->columns[field] != CSV_NO_COLUMN) {
            has[CELL_EMPTY + f->columns[field]] |=
                field != IMPORT_STATUS || row->status != PLAYER_ACTIVE;
        }
    }
    return CELL_EMPTY + t->header.n_cells;
}

/* Whether the row has a rare trait: at most half of a short file has it, or 5% of a long one. */
static bool is_unlike_others(const struct search *s, const struct player_row *row)
{
    bool has[TRAITS], rare = false;

    for (int i = read_traits(s->file, row, has) - 1; i >= 0; i--) {
        rare |= has[i] && s->with_trait[i] <= s->rows / 2 && s->with_trait[i] <= 10 + s->rows / 20;
    }
    return rare;
}

static void tally_add(struct tally *t, nanos balance)
{
    t->sum += balance;
    t->rows++;
    t->funded += balance > 0;
}

/* NULL for a row without a balance, such as a footer with the date of printing. */
static struct balances *balances_of(struct search *s, const struct player_row *row)
{
    const struct player_file *f = s->file;

    return row->currency != NULL && csv_text(&f->table, f->columns[IMPORT_BALANCE]).len > 0
               ? &s->of[row->currency - f->currencies]
               : NULL;
}

static void count_row(struct search *s, const struct player_row *row)
{
    struct balances *b = balances_of(s, row);
    bool has[TRAITS];

    s->has_label |= row->is_total;
    if (row->is_total || b == NULL) {
        return;
    }
    s->rows++;
    for (int i = read_traits(s->file, row, has) - 1; i >= 0; i--) {
        s->with_trait[i] += has[i];
    }
    tally_add(&b->all, row->balance);
    if (row->balance > b->second_largest) {
        b->second_largest = row->balance < b->largest ? row->balance : b->largest;
        b->largest = row->balance < b->largest ? b->largest : row->balance;
    }
}

/* Whether a balance could be the total of the rows on one side of it. A bare sum can be chance, as
 * in 20 and 20, so something else must set the row apart. */
static bool could_total(const struct balances *b, nanos balance, bool unlike, struct tally side)
{
    bool sums = (side.funded >= 2 || b->all.funded == 2) && balance >= side.sum - side.sum / 100 &&
                balance <= side.sum + side.sum / 100;
    bool sums_subtotals = side.funded >= 4 && 2 * balance == side.sum;
    bool ends_subtotals = 2 * b->unlike_sum == b->all.sum;
    bool counts = side.rows >= 2 && balance == ((nanos)side.rows - b->suspects) * nanos_unit(0);
    bool exceeds = side.funded >= 2 && balance > side.sum;
    bool at_edge = side.rows + 1 == b->all.rows;

    if (balance > b->second_largest && side.funded >= 2 && (sums || sums_subtotals)) {
        return true;
    }
    return unlike ? sums || b->after_total || (at_edge && (counts || exceeds || ends_subtotals))
                  : counts && b->after_total;
}

static void add_suspect(struct search *s, const struct player_row *row, bool closes, bool unlike)
{
    struct player_file *f = s->file;
    uint64_t line = f->table.row.line;
    size_t len = strlen(s->lines);

    if (s->suspects++ == 0) {
        snprintf(f->total_id, sizeof f->total_id, "%.*s", (int)row->player.len, row->player.base);
    }
    if (s->suspects <= LINES_SHOWN) {
        snprintf(s->lines + len, sizeof s->lines - len, "%s%" PRIu64, len > 0 ? ", " : "", line);
    }
    s->same_id &= slice_is(row->player, f->total_id);
    s->any_alike |= !unlike;
    s->unskippable = s->unskippable == 0 && !closes ? line : s->unskippable;
    row->currency->total_line = line;
}

static void judge_row(struct search *s, const struct player_row *row)
{
    const struct csv_table *t = &s->file->table;
    struct balances *b = balances_of(s, row);
    bool is_total = row->is_total;

    if (b != NULL && !row->is_total) {
        const struct tally below = {b->all.sum - b->above.sum - row->balance,
                                    b->all.rows - b->above.rows - 1,
                                    b->all.funded - b->above.funded - (row->balance > 0)};
        bool is_player = csv_has_own_value(t, s->file->columns[IMPORT_STATUS]) ||
                         row->status != PLAYER_ACTIVE || row->segment.len + row->rule_set.len > 0;
        bool unlike = is_unlike_others(s, row);

        b->unlike_sum += unlike ? row->balance : 0;
        is_total = !is_player && row->balance > 0 &&
                   (could_total(b, row->balance, unlike, b->above) ||
                    could_total(b, row->balance, unlike, below));
        if (is_total) {
            b->suspects++;
            add_suspect(s, row, below.rows == 0 && row->balance == b->above.sum, unlike);
        }
        tally_add(&b->above, row->balance);
    }
    if (b != NULL) {
        b->after_total = is_total;
    }
    s->last_line = is_total ? 0 : t->row.line;
    s->ends_with_footer = b == NULL && !is_total;
}

/* False if a row is invalid. */
static bool each_row(struct search *s, void (*take)(struct search *, const struct player_row *))
{
    struct csv_table *t = &s->file->table;
    struct player_row row;
    struct fault ignored; /* left to the validation */
    int rc = csv_table_rewind(t, &ignored);

    while (rc >= 0 && (rc = csv_table_next(t, &ignored)) == 1 &&
           player_file_row(s->file, &row, &ignored) == 0) {
        take(s, &row);
    }
    s->file->empty_balances = 0;
    return rc == 0;
}

/* Under --last-row total. */
static int check_skippable(const struct search *s, struct fault *fault)
{
    uint64_t line = s->unskippable;

    if (line == 0 && (s->ends_with_footer || (s->suspects == 0 && !s->has_label))) {
        line = s->last_line;
    }
    if (line != 0) {
        return fault_set(fault,
                         "line %" PRIu64 " is not the sum that ends a currency's rows, as "
                         "--last-row total expects; remove any footer and other totals, and check "
                         "that no rows are missing",
                         line);
    }
    if (s->any_alike && (!s->same_id || s->has_label)) {
        return fault_set(fault,
                         "line%s %s: --last-row total might skip a player here; remove the total "
                         "rows, and set --last-row to player",
                         s->suspects > 1 ? "s" : "", s->lines);
    }
    return 0;
}

int totals_find(struct player_file *f, struct fault *fault)
{
    const char *meaning = ctl_option(f->ctl, "last-row");
    struct search s = {.file = f, .same_id = true};

    if ((meaning != NULL && strcmp(meaning, "player") == 0) || !each_row(&s, count_row) ||
        !each_row(&s, judge_row)) {
        return 0;
    }
    if (meaning != NULL) {
        f->skips_totals = check_skippable(&s, fault) == 0;
        return f->skips_totals ? 0 : -1;
    }
    if (s.suspects == 0) {
        return 0;
    }
    return fault_set(fault,
                     "line%s %s%s: the balance could be a total or count of other rows; remove "
                     "such rows%s, or set --last-row to player to import them",
                     s.suspects > 1 ? "s" : "", s.lines, s.suspects > LINES_SHOWN ? ", ..." : "",
                     s.unskippable == 0 ? ", set --last-row to total to skip them" : "");
}
