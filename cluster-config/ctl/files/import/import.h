/* What the steps of `florinctl import` share. One thread. */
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
    uint64_t other_segments; /* errors that the ledger causes, and not the file */
    struct totals totals;
    FILE *spool;
    uint64_t spool_bytes;
    struct bytes json;  /* of the current row, and later of the current request */
    struct bytes batch; /* that request's struct spooled_row */
};

/* Each reads the whole file into the spool, and reports the errors of its rows. `keys` is empty.
 * -1 with im->fault set if the check could not finish. */
int import_check_players(struct import *im, struct sorter *keys, FILE *formatted);
int import_check_transactions(struct import *im, struct sorter *keys);

/* Counts im->fault as an error, and prints the first IMPORT_ERRORS_SHOWN. */
void import_report_error(struct import *im);

/* The members of a row are written between these two. 0, or -1 with im->fault set. */
void import_begin_row(struct import *im, struct writer *w);
int import_spool_row(struct import *im, struct writer *w, struct spooled_row row);
void import_put_time(struct writer *w, const char *key, int64_t ms); /* nothing for 0 */

/* Returns an exit code. */
int import_send_rows(struct import *im);

#endif
