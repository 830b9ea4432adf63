/* A table file named on the command line. */
#ifndef FLORIN_CTL_INPUT_H
#define FLORIN_CTL_INPUT_H

#include "api/files/csv/table.h"
#include "cluster-config/ctl/cli/command.h"

/* The options that the imports of players and transactions share with `florinctl reconcile`. */
#define INPUT_USAGE                                                                                \
    "[--map FIELD=COLUMN]... [--ignore COLUMN]... [--strict] [--currency CODE] "                   \
    "[--decimal point|comma] [--date-order dmy|mdy|ymd] [--encoding NAME] [--separator CHAR] "     \
    "[--header-line N] [--sheet NAME] [--literal-ids]"

struct input {
    FILE *file;       /* seekable CSV */
    uint64_t size;    /* bytes */
    bool spreadsheet; /* converted from a workbook */
    FILE *formatted;  /* for workbook_next_formatted; NULL unless the file is a workbook */
    json_t *ignored;  /* the values of --ignore as csv_options.ignore takes them, or NULL */
};

/* Opens a file, a pipe or "-" (standard input). A pipe is copied to a temporary file, so that the
 * input can be read more than once. An xlsx workbook is converted to CSV. Returns an exit code,
 * after printing any error. Call input_close only after a success. */
int input_open(const struct ctl *ctl, const char *path, struct input *out);
void input_close(struct input *in);

/* Prints the table's unread columns, if it has any. Under --strict it then returns -1 with the
 * fault set; else 0. */
int input_check_unread(const struct csv_table *t, struct fault *fault);

/* The options of the command line. They borrow from both arguments. */
struct csv_options input_options(const struct ctl *ctl, const struct input *in);

/* The ledger's currencies as csv_assumptions.codes takes them: a new JSON string, or NULL. */
json_t *input_codes(const json_t *currencies);

#endif
