/* Amounts that a table gives in minor units, such as cents. One thread for each table. */
#ifndef FLORIN_CSV_UNITS_H
#define FLORIN_CSV_UNITS_H

#include "statemachine/files/csv/table.h"

constexpr int CSV_NO_UNIT = -1;

#define CSV_UNIT_OPTION "--amount-scale N" /* as in struct csv_cause */

/* What the user has said about the unit of the amounts. */
struct csv_unit {
    int column; /* gives each row's unit; or CSV_NO_COLUMN */
    int places; /* implied decimal places, without such a column; or CSV_NO_UNIT */
};

/* True for the code of a common currency or coin, such as EUR or btc. False for a capitalized word
 * such as Bob. */
bool csv_is_currency_code(struct slice text);

/* Guesses the decimal places of a currency's usual minor unit. `scale` is the ledger's, which may
 * be finer. */
int csv_minor_places(struct slice currency, int scale);

/* Whether an amount is written with a fraction, which suggests that it is not in minor units: true
 * for 35.50 and 35.00, but not for 3550.0. A mark before three digits may separate thousands, so it
 * does not count. */
bool csv_has_fraction(struct slice text);

/* True for a header such as amount_cents. */
bool csv_names_minor_unit(struct slice header);

/* Like csv_amount, but converts minor units. If the user has named no unit and `scale` is above 0,
 * it refuses a nonzero amount under a header such as amount_cents. 0, or -1 with the fault set. */
[[nodiscard]] int csv_amount_in_unit(struct csv_table *t, int column, struct csv_unit unit,
                                     struct slice currency, int scale, nanos *out,
                                     struct fault *fault);

#endif
