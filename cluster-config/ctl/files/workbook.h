/* Reads xlsx workbooks through workbook.py, which needs Debian's python3-openpyxl. One thread. */
#ifndef FLORIN_CTL_WORKBOOK_H
#define FLORIN_CTL_WORKBOOK_H

#include <stdint.h>
#include <stdio.h>

#include "statemachine/base/report.h"

struct workbook_options {
    const char *sheet; /* NULL: the one visible sheet that has a table */
    bool literal_ids;  /* write a long number in full, although it may have been rounded */
};

/* Writes one sheet to `csv`, and the ids that a number format changes to `formatted`. 0 or -1;
 * after 0 the fault holds a notice for the user, or is empty. */
[[nodiscard]] int workbook_convert(FILE *book, struct workbook_options options, FILE *csv,
                                   FILE *formatted, struct fault *fault);

/* A cell that displays another id than the number that it stores, as 000123 does for 123. */
struct formatted_id {
    uint64_t line, stored;
    int column;
};

/* Reads the next one, in the order of the sheet. False at the end. */
bool workbook_next_formatted(FILE *formatted, struct formatted_id *out);

#endif
