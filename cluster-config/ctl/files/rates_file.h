/* Reads the file of `florinctl rates import`. It has a column for each currency, as the European
 * Central Bank's does; a column for each day, as the IMF's does; or a row for each rate. Any
 * thread. */
#ifndef FLORIN_CTL_RATES_FILE_H
#define FLORIN_CTL_RATES_FILE_H

#include <jansson.h>

#include "statemachine/files/csv/table.h"

constexpr int RATES_FILE_MAX = 100000; /* a file with more rates to keep is refused */

struct rates_options {
    struct csv_options csv;
    const char *base;         /* of the rates that name none; NULL: EUR */
    const json_t *currencies; /* the ledger's: objects with a `code` */
    json_t *mapped;   /* by --map: for a field or a currency, its name in the file; or NULL */
    bool invert;      /* a rate is the price of the currency in the base */
    int64_t day;      /* days since 1970, for a file without dates; or 0 */
    int64_t from_day; /* earlier rates are left out */
};

/* The result. The caller creates and owns both JSON objects. */
struct file_rates {
    json_t *by_base;     /* for each base, an array of rates as POST /v1/rates takes them */
    json_t *skipped;     /* its keys are the codes that the ledger lacks */
    size_t n_blank_rows; /* without any rate */
};

/* Borrows a seekable CSV file. Returns 0, or -1 with the fault set. */
[[nodiscard]] int rates_file_read(FILE *file, struct rates_options options, struct file_rates *out,
                                  struct fault *fault);

#endif
