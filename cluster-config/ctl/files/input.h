/* A table file named on the command line. */
#ifndef FLORIN_CTL_INPUT_H
#define FLORIN_CTL_INPUT_H

#include "statemachine/files/csv/causes.h"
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
    struct csv_causes *causes; /* owned; the reader fills it */
};

/* Opens a file, a pipe or "-" (standard input). A pipe is copied to a temporary file, so that the
 * input can be read more than once. An xlsx workbook is converted to CSV. Returns an exit code,
 * after printing any error. Call input_close only after a success. */
int input_open(const struct ctl *ctl, const char *path, struct input *out);
void input_close(struct input *in);

/* What a reader advises about its unread columns. */
struct input_advice {
    const char *const *fields; /* as in csv_defer_unread */
    const char *text;          /* names the fields, and says what to do before ignoring a column */
    /* Optional. Reads the rows of a table that will be refused, in place of csv_survey. */
    void (*survey)(void *context);
    void *context;
};

/* Refuses a table that has unread columns (unread.h) or another deferred cause, after printing a
 * line for each cause. Also prints which lines were skipped as a title. Call it before reading
 * rows. `required` is as in csv_unread_scan. Returns 0, or -1 with the fault set. */
[[nodiscard]] int input_check(struct csv_table *t, int required, struct input_advice advice,
                              struct fault *fault);

/* Ends a refusal with the command line, to which it adds the options of the causes. Prints nothing
 * if no cause has an option. `command` is its name, and `args` are its other words. */
void input_suggest(const struct ctl *ctl, const struct csv_causes *causes, const char *command,
                   char **args, int n_args);

/* The options of the command line. They borrow from both arguments. */
struct csv_options input_options(const struct ctl *ctl, const struct input *in);

#endif
