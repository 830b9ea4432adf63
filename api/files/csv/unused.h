/* Refuses a file that would be misread because one of its columns is not used.
 *
 * A reader makes assumptions where it finds no column, for example that all amounts are in whole
 * euros. If the file has a column `ccy` with USD, or `decimals` with 2, an amount of 5000 would
 * then be booked wrongly. So each unused column is examined for three roles: the player, the
 * currency and the unit. The column is in doubt if its values could have such a role, and reading
 * it would change the result. docs/reference/files.md states the rule.
 *
 * One thread. An int result is 0, or -1 with the fault set. */
#ifndef FLORIN_CSV_UNUSED_H
#define FLORIN_CSV_UNUSED_H

#include "api/files/csv/table.h"

enum csv_role { CSV_PLAYER, CSV_CURRENCY, CSV_UNIT, CSV_ROLES };

/* What a reader takes for granted. Strings are borrowed, and a column may be CSV_NO_COLUMN. */
struct csv_assumptions {
    /* The field that --map would fill. NULL if the reader assumes nothing about the role. */
    const char *fields[CSV_ROLES];
    /* Refuses a column in doubt even if its header does not point to the role. Some headers, such
     * as `phone`, still rule out the roles of player and unit. */
    bool values_suffice;
    bool has_parameters; /* the API has FIELD_column and ignore, so the error names these too */

    int player_column;
    int currency_column;   /* the row's own currency */
    const char *currency;  /* assumed for a row without a currency; for rates, the base */
    const char *codes;     /* the ledger's currencies, separated by '|'; may be NULL */
    int amount_columns[2]; /* a fraction in these shows that amounts are not in minor units */
    int places;            /* implied decimal places of the amounts */
    /* The file holds exchange rates. `currency` then applies to every row, and a value may have
     * both a fraction and a unit. */
    bool of_rates;
};

/* Judges the columns that neither the option `ignore` nor csv_table_use has marked. Without
 * `values_suffice`, a column in doubt is refused only if its header points to the role too, or if
 * the role is the currency. Call this before reading rows. It reads as much of the table as it
 * needs, in bounded memory, and rewinds. */
int csv_check_unused(struct csv_table *t, const struct csv_assumptions *a, struct fault *fault);

/* True for the code of a common currency or coin, such as EUR or btc. False for a capitalized word
 * such as Bob. */
bool csv_is_currency_code(struct slice text);

#endif
