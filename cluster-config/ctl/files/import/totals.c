/* Finds the total rows of a player file by their amounts; totals.h has the contract.
 *
 * The check is a heuristic, and can err both ways. A real player whose balance happens to be within
 * 1% of a sum may stop the import. A total passes as a player if it has a status, a segment or a
 * rule set, or if it stands among the other rows and has no rare trait. The control totals that the
 * import prints must therefore still be compared with the old wallet's.
 *
 * A row that is already known as a total by its label, such as Total or Summe, is not checked. In a
 * file with no such row, `--last-row total` learns the label from those last rows of the currencies
 * that are exact sums, and skips each last row with that label. For example, a,50 and b,70 and
 * Razem,120 make Razem the label. If no label can be learnt, the import fails, because rows may be
 * missing. The option also refuses a file whose last row is neither a total nor a balance.
 *
 * `--last-row player` turns the check off. Nothing is checked while the file has an invalid row,
 * which stops the import anyway.
 *
 * A sum is that of two or more balances in one currency. The import stops at these rows,
 * whatever they look like:
 * - a first or last row that is the sum of the other rows;
 * - a count or grand total at the end of the file, below such a sum.
 *
 * A row is unusual if it differs from most rows by an empty cell, or by an id that has a space,
 * has no digits, or is a capitalized or non-ASCII word. The import stops at an unusual row that:
 * - is the sum of rows next to it;
 * - follows a total; or
 * - is first or last, and whose amount is the number of the other rows, at least 90% of their
 *   sum, or the same as the only other balance. */
#include "cluster-config/ctl/files/import/totals.h"

#include <inttypes.h>

/* Returns the row's traits as bits. The first four describe the id: it has no digits, is a
 * capitalized word, is a non-ASCII word, or has a space. Each further bit stands for a column, and
 * is set if the row's cell is empty, or holds a status that restricts the player. */
static uint64_t traits_of(const struct player_file *f, const struct player_row *row)
{
    const struct csv_table *table = &f->table;
    struct slice id = row->player;
    bool is_word = strcspn(id.base, "0123456789") >= id.len;
    unsigned char first = (unsigned char)id.base[0];
    const bool of_id[] = {is_word, is_word && first >= 'A' && first <= 'Z',
                          is_word && first >= 0x80, memchr(id.base, ' ', id.len) != NULL};
    const int n = sizeof of_id / sizeof *of_id;
    uint64_t traits = 0;

    for (int i = 0; i < n + table->header.n_cells && i < TOTALS_TRAITS; i++) {
        /* An empty amount or date is no trait: a player without limits or an exclusion is ordinary,
         * even if most other players have them. */
        bool restricts = i >= n && (table->amounts.columns[i - n] || table->dates.columns[i - n]);
        bool bars = i - n == f->columns[IMPORT_STATUS] && row->status != PLAYER_ACTIVE;
        bool has = i < n ? of_id[i] : bars || (!restricts && !csv_has_own_value(table, i - n));

        traits |= (uint64_t)has << i;
    }
    return traits;
}

static bool could_be_total(const struct player_file *f, const struct player_row *row)
{
    return row->status == PLAYER_ACTIVE &&
           !csv_has_own_value(&f->table, f->columns[IMPORT_STATUS]) &&
           row->segment.len + row->rule_set.len == 0;
}

/* NULL for a row without a balance, such as a footer with the date of printing. */
static struct totals_currency *currency_of(struct totals *t, const struct player_file *f,
                                           const struct player_row *row)
{
    bool has_balance = csv_text(&f->table, f->columns[IMPORT_BALANCE]).len > 0;

    return row->currency != NULL && has_balance ? &t->of[row->currency - f->currencies] : NULL;
}

static struct subtotal plus(struct subtotal a, nanos balance)
{
    return (struct subtotal){a.sum + balance, a.rows + 1, a.funded + (balance > 0)};
}

static struct subtotal minus(struct subtotal a, struct subtotal b)
{
    return (struct subtotal){a.sum - b.sum, a.rows - b.rows, a.funded - b.funded};
}

/* Whether `balance` is within 1% of the sum of the rows `of`, of which at least `funded_min` must
 * have a balance above zero. */
static bool is_sum(nanos balance, struct subtotal of, uint64_t funded_min)
{
    return of.funded >= funded_min && 100 * balance >= 99 * of.sum && 100 * balance <= 101 * of.sum;
}

/* Whether a row with this balance could be a total, or a count of the rows. A player's balance can
 * equal a sum by chance, so the amount alone is not enough. The row must also be its currency's
 * first or last row, or be unusual. */
static bool is_suspect(const struct totals_currency *c, nanos balance, bool unusual)
{
    struct subtotal others = minus(c->all, (struct subtotal){balance, 1, 1});
    struct subtotal below = minus(others, c->above);
    bool last = below.rows == 0, outer = last || c->above.rows == 0;
    bool counts = others.rows >= 2 && balance == (nanos)others.rows * nanos_unit(0);
    bool counts_past_sum = others.rows >= 3 && balance == (nanos)(others.rows - 1) * nanos_unit(0);
    bool sums_subtotals = others.funded >= 4 && 2 * balance == others.sum;
    bool closes =
        (c->after_total && counts) || (c->sum_above && (counts_past_sum || sums_subtotals));
    bool outweighs = others.funded >= 2 && 10 * balance >= 9 * others.sum;

    if ((outer && is_sum(balance, others, 2)) || (last && closes)) {
        return true;
    }
    return unusual && (c->after_total || is_sum(balance, c->above, 2) ||
                       is_sum(balance, c->group, 2) || is_sum(balance, below, 2) ||
                       (outer && (counts || outweighs || is_sum(balance, others, 1))));
}

int totals_check(struct totals *t, const struct player_file *f, const struct player_row *row,
                 struct fault *fault)
{
    struct totals_currency *c = t->surveyed ? currency_of(t, f, row) : NULL;

    if (c == NULL) {
        return 0;
    }
    if (row->is_total) {
        c->after_total = true;
        return 0;
    }
    bool unusual = (traits_of(f, row) & t->rare_traits) != 0;
    bool suspect =
        row->balance > 0 && could_be_total(f, row) && is_suspect(c, row->balance, unusual);

    c->after_total = suspect;
    c->sum_above |= row->balance > 0 && row->balance == c->above.sum;
    c->above = plus(c->above, row->balance);
    c->group = unusual ? (struct subtotal){0} : plus(c->group, row->balance);
    return suspect ? fault_set(fault,
                               "line %" PRIu64 ": '%.*s' could be a total or count; remove such "
                               "rows, or set --last-row to player to import them, or to total to "
                               "skip exact sums at the end",
                               f->table.row.line, csv_excerpt(row->player, 40), row->player.base)
                   : 0;
}

/* For --last-row total: marks each currency's last row as a total, if the row has the totals'
 * label. That label is the id of the last rows that are exact sums. Sums of several balances take
 * precedence over sums of one. Returns false, and marks nothing, unless those rows agree on one
 * id. */
static bool mark_totals(struct totals *t, struct player_file *f)
{
    const struct totals_currency *best = t->of;
    bool agreed = true;

    for (const struct totals_currency *c = t->of; c < t->of + f->n_currencies; c++) {
        if (c->last_sums > best->last_sums) {
            best = c;
            agreed = true;
        }
        agreed &= c->last_sums < best->last_sums || strcmp(c->last_id, best->last_id) == 0;
    }
    agreed &= best->last_sums > 0;
    for (size_t i = 0; agreed && i < f->n_currencies; i++) {
        if (t->of[i].last_line != 0 && strcmp(t->of[i].last_id, best->last_id) == 0) {
            f->currencies[i].total_line = t->of[i].last_line;
            t->of[i].all = t->of[i].before_last;
        }
    }
    return agreed;
}

static void survey_row(struct totals *t, struct totals_currency *c, const struct player_file *f,
                       const struct player_row *row)
{
    uint64_t traits = traits_of(f, row);

    t->rows++;
    for (int i = 0; i < TOTALS_TRAITS; i++) {
        t->with_trait[i] += traits >> i & 1;
    }
    c->last_line = could_be_total(f, row) ? f->table.row.line : 0;
    c->last_sums = c->last_line != 0 && row->balance == c->all.sum
                       ? (c->all.funded > 0) + (c->all.funded > 1)
                       : 0;
    snprintf(c->last_id, sizeof c->last_id, "%.*s",
             strstr(row->player.base, row->currency->code) ? 0 : (int)row->player.len,
             row->player.base);
    c->before_last = c->all;
    c->all = plus(c->all, row->balance);
}

int totals_survey(struct totals *t, struct player_file *f, struct fault *fault)
{
    const char *meaning = ctl_option(f->ctl, "last-row");
    bool labelled = false, footer = false;
    uint64_t line = 0;
    struct player_row row;
    int rc;

    if (meaning != NULL && strcmp(meaning, "player") == 0) {
        return 0;
    }
    while ((rc = csv_table_next(&f->table, fault)) == 1 && player_file_row(f, &row, fault) == 0) {
        struct totals_currency *c = currency_of(t, f, &row);

        if (c != NULL && !row.is_total) {
            survey_row(t, c, f, &row);
        }
        labelled |= row.is_total;
        footer = c == NULL && !row.is_total;
        line = f->table.row.line;
    }
    /* A trait is rare if at most half of the rows have it, and at most 10 rows plus 5% of all
     * rows. */
    for (int i = 0; i < TOTALS_TRAITS; i++) {
        uint64_t n = t->with_trait[i];

        t->rare_traits |= (uint64_t)(n <= t->rows / 2 && n <= 10 + t->rows / 20) << i;
    }
    f->empty_balances = 0;
    f->all_amounts = f->main_amounts = (struct import_amounts){0};
    t->surveyed = rc == 0; /* an invalid row is left to the validation */
    if (!t->surveyed || meaning == NULL || line == 0 ||
        (!footer && (labelled || mark_totals(t, f)))) {
        return 0;
    }
    return fault_set(fault,
                     "line %" PRIu64 " is not the sum that --last-row total expects, or the totals "
                     "have different ids; remove any footer and totals, and check that no rows are "
                     "missing",
                     line);
}
