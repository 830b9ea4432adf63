/* Finds the total rows of a player file whose labels are unknown, as they may be in any language.
 * docs/reference/files.md states the rule. One thread. An int result is 0, or -1 with the fault
 * set. */
#ifndef FLORIN_CTL_TOTALS_H
#define FLORIN_CTL_TOTALS_H

#include "cluster-config/ctl/files/import/player_file.h"

enum { TOTALS_TRAITS = 64 };

/* Some rows of one currency. */
struct totals_tally {
    nanos sum;
    uint64_t rows, funded;
};

/* Starts zeroed. */
struct totals {
    bool surveyed; /* every row is valid, and --last-row is not player */
    uint64_t rows, with_trait[TOTALS_TRAITS], rare_traits;
    struct totals_currency {
        struct totals_tally all, before_last, above;
        struct totals_tally group; /* the rows above, since the latest unusual one */
        bool sum_above;            /* one of the rows above is the sum of those above it */
        bool after_total;
        uint64_t last_line; /* 0 if the last row cannot be a total with an unknown label */
        int last_sums;      /* that row is the exact sum of no balance (0), one (1) or more (2) */
        char last_id[ID_MAX + 1]; /* empty if it names the currency, as "Razem EUR" does */
    } of[IMPORT_CURRENCIES_MAX];
};

/* Reads the file to its end; the caller rewinds it. Under --last-row total, sets the total_line of
 * its currencies. */
int totals_survey(struct totals *t, struct player_file *f, struct fault *fault);

/* After the survey, takes each valid row in turn. Fails if it could be a total. */
int totals_check(struct totals *t, const struct player_file *f, const struct player_row *row,
                 struct fault *fault);

#endif
