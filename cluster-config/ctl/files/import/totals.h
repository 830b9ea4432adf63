/* Finds the total rows of a player file by their amounts, because their labels may be in any
 * language.
 *
 * A total that is taken for a player creates money. With the rows a,50 and b,70 and Razem,120, the
 * import would book 240 instead of 120. A row that could be a total therefore stops the import,
 * until the operator removes the row or decides with --last-row.
 *
 * The file is read twice. totals_survey adds up each currency, and learns which traits of a row are
 * rare in this file, such as an empty cell or an id without digits. A row with a rare trait is
 * called unusual. totals_check then judges each row by its amount, by its place, and by whether it
 * is unusual. totals.c lists the cases.
 *
 * One thread. An int result is 0, or -1 with the fault set. */
#ifndef FLORIN_CTL_TOTALS_H
#define FLORIN_CTL_TOTALS_H

#include "cluster-config/ctl/files/import/player_file.h"

constexpr int TOTALS_TRAITS = 64;

/* A set of rows of one currency: the sum of their balances, their number, and how many of them have
 * a balance above zero. */
struct subtotal {
    nanos sum;
    uint64_t rows, funded;
};

/* Starts zeroed. */
struct totals {
    bool surveyed; /* every row is valid, and --last-row is not player */
    uint64_t rows, with_trait[TOTALS_TRAITS], rare_traits;
    struct totals_currency {
        /* The currency's rows that have a balance and are no known total: all of them; all but the
         * last; and those above the row being checked. */
        struct subtotal all, before_last, above;
        struct subtotal group; /* the rows above, since the latest unusual one */
        /* Some earlier row is the exact sum of the rows above that row. */
        bool sum_above;
        /* The currency's previous row was a total, or was suspected of being one. */
        bool after_total;
        uint64_t last_line; /* 0 if the last row cannot be a total with an unknown label */
        /* How many balances the last row is the exact sum of: 1, or 2 for several. 0 if the row is
         * no such sum. */
        int last_sums;
        /* The last row's id. Empty if the id contains the currency's code, as "Razem EUR" does. */
        char last_id[ID_MAX + 1];
    } of[IMPORT_CURRENCIES_MAX];
};

/* Reads rows, so the caller must rewind the file afterwards. Under --last-row total, sets the
 * total_line of its currencies. */
[[nodiscard]] int totals_survey(struct totals *t, struct player_file *f, struct fault *fault);

/* Call this after the survey, for each valid row in the file's order. Fails if the row could be a
 * total with an unknown label. */
[[nodiscard]] int totals_check(struct totals *t, const struct player_file *f,
                               const struct player_row *row, struct fault *fault);

#endif
