/* A table file named on the command line. */
#ifndef FLORIN_CTL_INPUT_H
#define FLORIN_CTL_INPUT_H

#include "statemachine/files/csv/table.h"
#include "cluster-config/ctl/cli/command.h"

/* The options that the imports of players and transactions share with `florinctl reconcile`. */
#define INPUT_USAGE                                                                                \
    "[--map FIELD=COLUMN]... [--ignore COLUMN]... [--currency CODE] "                              \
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

/* What a reader advises about its unread columns. */
struct input_advice {
    /* Optional. The field that --map should give a column of this name, or NULL. */
    const char *(*field_of)(const void *context, struct slice name);
    const void *context;
    const char *text; /* names the fields, and says what to do before ignoring a column */
};

/* Refuses a table that has unread columns (unread.h), after printing a line with the options for
 * each. Also prints which lines were skipped as a title. Call it before reading rows. `required` is
 * as in csv_unread_scan. Returns 0, or -1 with the fault set. */
int input_check_unread(struct csv_table *t, int required, struct input_advice advice,
                       struct fault *fault);

/* The options of the command line. They borrow from both arguments. */
struct csv_options input_options(const struct ctl *ctl, const struct input *in);

#endif
