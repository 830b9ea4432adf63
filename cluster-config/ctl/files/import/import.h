/* What the steps of `florinctl import` share. import.c describes the steps. One thread. */
#ifndef FLORIN_CTL_IMPORT_H
#define FLORIN_CTL_IMPORT_H

#include "api/codec/writer.h"
#include "api/files/sorter.h"
#include "cluster-config/ctl/files/import/totals.h"

enum { IMPORT_ERRORS_SHOWN = 100 };

struct import {
    struct ctl *ctl;
    const char *path;
    bool of_players, dry_run;
    struct player_file file;
    struct ctl_progress progress;
    struct fault fault;
    uint64_t errors, rows, players, self_excluded, blocked, ended, limits, sent, created;
    uint64_t other_segments; /* how many of `errors` are segment_fixed, which the ledger causes */
    struct totals totals;
    /* A temporary file with the rows to send. Each is a struct spooled_row, followed by the row's
     * JSON. */
    FILE *spool;
    uint64_t spool_bytes;
    struct bytes json;  /* of the current row, and later of the current request */
    struct bytes batch; /* a struct spooled_row for each row of that request */
};

/* Each function validates the whole file, spools the rows to send, and counts the rows' errors in
 * im->errors. `keys` is an empty sorter for the function's own use. `formatted` is as in struct
 * input, and may be NULL. Returns 0 even if rows have errors, or -1 with im->fault set if the check
 * could not finish. */
int import_check_players(struct import *im, struct sorter *keys, FILE *formatted);
int import_check_transactions(struct import *im, struct sorter *keys);

/* Counts im->fault as an error, and prints the first IMPORT_ERRORS_SHOWN. */
void import_report_error(struct import *im);

/* The caller writes a row's JSON members between these two calls. import_spool_row also adds the
 * row to its control total. It returns 0, or -1 with im->fault set. */
void import_begin_row(struct import *im, struct writer *w);
int import_spool_row(struct import *im, struct writer *w, struct spooled_row row);
void import_put_time(struct writer *w, const char *key, int64_t ms); /* nothing for 0 */

/* Sends the spooled rows in order, and returns an exit code. A row that the ledger rejects only
 * counts in im->errors. */
int import_send_rows(struct import *im);

#endif
