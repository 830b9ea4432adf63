/* Reads a table from a CSV file as people save it, for reconciliation and import.
 *
 * The table detects the separator and the header row. Some values have two readings:
 * 1,234 may be about one or about a thousand, and 03/04/2026 may be in March or April. The file's
 * other values then decide, at the cost of one more pass. If they say nothing, a custom may decide,
 * such as that 03.04.2026 starts with the day. Otherwise the value
 * is an error that names the line, and the option that would decide. values.c has the details.
 *
 * Two columns are rivals if both have a name of the same field, such as `id` and `user_id`.
 * A file whose rivals differ is refused, because either column could be meant. An empty
 * cell in the column that is not read contradicts nothing.
 *
 * The caller opens the table, finds its columns (fields.h), marks those with amounts and dates
 * (struct csv_convention), and then reads the rows. One thread. Unless stated otherwise, an int
 * result is 0, or -1 with the fault set. */
#ifndef FLORIN_CSV_TABLE_H
#define FLORIN_CSV_TABLE_H

#include "statemachine/files/csv/date.h"
#include "statemachine/files/csv/narrow.h"
#include "statemachine/files/csv/number.h"
#include "statemachine/files/csv/reader.h"

enum { CSV_NO_COLUMN = -1, CSV_HEADER_SEARCH_ROWS = 50 };

/* Marks that the conversion of a workbook to CSV puts into cells. */
#define CSV_UNCALCULATED "#UNCALCULATED!" /* a formula that has no saved result */
#define CSV_MERGED       "#MERGED!"       /* precedes a value that is repeated from a row above */
#define CSV_TEXT         "#TEXT!" /* precedes text such as 25.000, which is no stored number */
#define CSV_LINE_BREAK   '\v'     /* stands for a line break */

struct csv_causes;

/* The user's options as typed; NULL means detect. The strings must outlive the table. */
struct csv_options {
    const char *encoding;
    const char *separator;  /* one character, or "tab" */
    const char *decimal;    /* "point" or "comma" */
    const char *date_order; /* "dmy", "mdy" or "ymd" */
    const char *header_line;
    bool literal_ids;     /* take ids as written, even 1.23E+17, null or Total */
    bool no_totals;       /* no row is a total, whatever its label */
    bool spreadsheet;     /* the file holds a workbook's raw values */
    bool own_footers;     /* the caller counts lines such as "(2 rows)", so they are not skipped */
    bool one_cell_is_row; /* an id alone can be data, and looks like a title */
    bool has_notes;       /* a row without a number or date may be wider than the header */
    bool has_no_ids;      /* the user cannot set literal_ids */
    int64_t now_ms;       /* Unix time */

    /* Recognizes the column names that the caller expects, to locate the header. */
    bool (*is_column)(const void *context, struct slice name);
    /* Optional. Recognizes a further header that the caller reads itself, and gets as a row. */
    bool (*begins_section)(const void *context, const struct csv_row *header,
                           const struct csv_row *row);
    /* Optional. Recognizes a row above the header that is certainly no data. */
    bool (*is_preamble)(const struct csv_row *header, const struct csv_row *row);
    const void *context;

    const char *ignore;        /* columns to leave out, as in "note|column 3"; or NULL */
    bool fine;                 /* amounts are read as csv_number_style.fine describes */
    struct csv_causes *causes; /* see causes.h; NULL: the first cause ends the reading */
};

/* Which of two readings a file uses: decimal point or comma, day or month first. */
struct csv_convention {
    bool columns[CSV_COLUMNS_MAX]; /* the caller marks the columns to which it applies */
    unsigned readings;             /* bit 0: the first is in use; bit 1: the second */
    unsigned thousandths;          /* of amounts: the readings seen with three decimal places */
    bool year_last;                /* of dates: some date cannot start with its year */
    bool forced, scanned;
};

struct csv_table {
    struct csv_row header, row;
    bool merged[CSV_COLUMNS_MAX];   /* the row shares this cell with a row above */
    bool typed[CSV_COLUMNS_MAX];    /* the cell had the mark CSV_TEXT */
    bool wrapped[CSV_COLUMNS_MAX];  /* the cell had a CSV_LINE_BREAK, which is now a space */
    bool ignored[CSV_COLUMNS_MAX];  /* named by the option `ignore`; no field is found there */
    bool used[CSV_COLUMNS_MAX];     /* marked by csv_table_use */
    bool mapped[CSV_COLUMNS_MAX];   /* by csv_table_map */
    bool in_doubt[CSV_COLUMNS_MAX]; /* one of two rivals that differ; it counts as unread */
    bool lacks_encoding;            /* a deferred cause: what is not ASCII may be read wrongly */
    int width;                      /* the most cells that a row may have */
    uint64_t repeat_line;           /* the latest line that has repeated the header, or 0 */
    uint64_t n_titles;              /* the rows above the header that were skipped */
    bool has_short_line;            /* a row so far has ended its line before the last column */
    bool in_major_units[CSV_COLUMNS_MAX]; /* the header was found to name no minor unit */
    char separator;
    struct csv_convention amounts, dates;
    bool year_first; /* the option date_order is "ymd" */

    FILE *file;
    struct csv_options options;
    struct csv_reader *header_reader, *reader;
};

/* Borrows a seekable file. Close the table whether or not this succeeds. */
[[nodiscard]] int csv_table_open(struct csv_table *t, FILE *file, const struct csv_options *options,
                                 struct fault *fault);
void csv_table_close(struct csv_table *t);
[[nodiscard]] int csv_table_rewind(struct csv_table *t, struct fault *fault);

/* Reads a data row into t->row, skipping empty rows and repeated headers. Returns 1, 0 at the end,
 * or -1 if the rest of the file cannot be read, as below a header that differs from the first. */
[[nodiscard]] int csv_table_next(struct csv_table *t, struct fault *fault);

static inline bool csv_begins_section(const struct csv_table *t, const struct csv_row *row)
{
    return t->options.begins_section != NULL &&
           t->options.begins_section(t->options.context, &t->header, row);
}

/* Fails if the current row has too few cells and no line end, unless an earlier row
 * was short too. A file that was cut in a row's last cell, or between two rows, passes. Call it
 * only for a row of data, because a footer may be short. */
[[nodiscard]] int csv_check_complete(const struct csv_table *t, struct fault *fault);

/* Whether the option `ignore` names the column, which may be CSV_NO_COLUMN. */
static inline bool csv_is_dropped(const struct csv_table *t, int column)
{
    return column != CSV_NO_COLUMN && t->ignored[column];
}

/* The column that csv_table_find_first would find if it were not dropped, or CSV_NO_COLUMN. */
int csv_table_find_dropped(const struct csv_table *t, const char *names);

/* Fails if the column `dropped` has a value in the current row, and the caller has taken a
 * different value, `taken`, for that field. The two are compared as csv_name_in compares names. */
[[nodiscard]] int csv_check_dropped(const struct csv_table *t, int dropped, struct slice taken,
                                    struct fault *fault);

/* True if `name` is one of `names`, which are separated by '|'. ASCII case, spaces and punctuation
 * are ignored. */
bool csv_name_in(struct slice name, const char *names);
bool csv_same_name(struct slice a, struct slice b); /* likewise for one name */

/* Finds the column of the first of `names` that the header has, or CSV_NO_COLUMN. It passes over
 * mapped columns. Fails if two columns have that name. "column 3" is a position, unless a header
 * has that name. */
[[nodiscard]] int csv_table_find_first(const struct csv_table *t, const char *names, int *column,
                                       struct fault *fault);

/* Likewise, but finds a mapped column too. */
[[nodiscard]] int csv_table_find_any(const struct csv_table *t, const char *names, int *column,
                                     struct fault *fault);

/* Finds the column that the user has named for a field, and marks it as mapped. Call it
 * for all such columns before finding the others. */
[[nodiscard]] int csv_table_map(struct csv_table *t, const char *names, int *column,
                                struct fault *fault);

/* Fails if a rival, which is another column with one of `names` that is not ignored or used, has a
 * value that differs from that of `column` in some row. The error advises `option`, and is
 * deferred (causes.h). If there is a rival, this reads rows and then rewinds the table. A rival
 * that never differs counts as used. */
[[nodiscard]] int csv_table_check_rivals(struct csv_table *t, int column, const char *names,
                                         const char *option, struct fault *fault);

/* Marks a column, or CSV_NO_COLUMN, as serving a field, so that it is neither unread nor a rival.
 */
static inline void csv_table_use(struct csv_table *t, int column)
{
    if (column != CSV_NO_COLUMN) {
        t->used[column] = true;
    }
}

/* --- Cells of the current row (cells.c). `column` may be CSV_NO_COLUMN. --- */

/* NUL-terminated. Empty if the cell is absent or holds a placeholder: null, \N or a dash. */
struct slice csv_text(const struct csv_table *t, int column);

/* False if the cell is empty, or merged with one above. */
bool csv_has_own_value(const struct csv_table *t, int column);

/* Reads an id, without the wrapping that protects text from spreadsheets: '123 and ="123" give 123.
 * Rejects an id in scientific notation, such as 1.23E+17. It also rejects a workbook's line break,
 * except in the label of a total. With `literal_ids`, only line breaks are checked, and nothing is
 * removed. */
[[nodiscard]] int csv_id(struct csv_table *t, int column, struct slice *out, struct fault *fault);

/* (values.c) `scale` is the currency's, or NANOS_SCALE if that is not known. */
[[nodiscard]] int csv_amount(struct csv_table *t, int column, struct slice currency, int scale,
                             nanos *out, struct fault *fault);
/* Reads `text`, which is the cell without a unit that the caller has removed, as an amount. */
[[nodiscard]] int csv_number(struct csv_table *t, int column, struct slice text, nanos *out,
                             struct fault *fault);
[[nodiscard]] int csv_date(struct csv_table *t, int column, struct csv_date *out,
                           struct fault *fault);

/* Recognizes a row of totals. Returns the column of the row's first own value if that value is a
 * label such as "Total", and otherwise CSV_NO_COLUMN. A value in a dropped column does not hide a
 * label that follows it. The label may itself be in a dropped column, and the caller must then not
 * let it decide about a row that is valid. */
int csv_total_label(const struct csv_table *t);

/* Whether the whole text is a total's word, such as "Grand Total:". "Total North" may be a name. */
bool csv_is_total_word(struct slice text);
/* Whether a total's word stands between spaces or punctuation, as in "Total:North". */
bool csv_has_total_word(struct slice text);

/* Fails if the cell is a spreadsheet's error, such as #REF!. */
[[nodiscard]] int csv_check_formula(const struct csv_table *t, int column, struct fault *fault);

/* Sets "line 3, column amount: 'x' " followed by the message. Returns -1. */
int csv_cell_error(const struct csv_table *t, int column, struct fault *fault, const char *format,
                   ...) __attribute__((format(printf, 4, 5)));

/* The length of the longest prefix of UTF-8 text that has at most `max` bytes. */
int csv_excerpt(struct slice text, size_t max);

#endif
