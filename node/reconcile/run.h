/* The state that the steps of one reconciliation share. Functions return 0, or -1 with the
 * request's problem set. */
#ifndef FLORIN_RECONCILE_RUN_H
#define FLORIN_RECONCILE_RUN_H

#include "statemachine/files/sorter.h"
#include "node/reconcile/statement.h"

enum finding {
    MATCHED,
    MISSING_IN_LEDGER,
    MISSING_IN_FILE,
    MISMATCHED,
    DUPLICATED,
    CUT_OFF,
    FINDINGS,
};

enum mismatch {
    DIFFERS_OUTCOME = 1 << 0,
    DIFFERS_TYPE = 1 << 1,
    DIFFERS_PLAYER = 1 << 2,
    DIFFERS_CURRENCY = 1 << 3,
    DIFFERS_AMOUNT = 1 << 4,
    DIFFERS_BET = 1 << 5,
    DIFFERS_WIN = 1 << 6,
    DIFFERS_SETTLE = 1 << 7,
};

enum { RUN_CURRENCIES_MAX = 512, RUN_SKIPPED_MAX = 100 };

/* One side of a comparison: a transaction, or the sum of a round's transactions. */
struct side {
    struct item item;
    struct amounts inside; /* the part that falls in the period */
    bool in_period;        /* at least in part */
    bool near_edge;        /* outside the period, or within cutoff_s of its start or end */
    bool netted;           /* a deposit from which an uncaptured part has been deducted */
    bool paired;
    uint64_t partner; /* the position of the other side, if paired */
};

/* A settle that may have paid a win which the ledger lacks (settles.c). */
struct settle_hint {
    struct item names; /* only its id, player and currency */
    char round[RECORD_ID_MAX + 1];
    nanos amount;
    nanos left; /* what has been neither replaced nor voided */
};

struct settles {
    struct bytes found; /* struct settle_hint, in ledger order */
    uint64_t n_scanned; /* records of any kind */
    bool scanned_later, incomplete;
};

struct comparison {
    enum finding finding;
    const struct side *file, *ledger; /* one may be NULL */
    unsigned mismatches;
    uint64_t first_line, first_seq;   /* DUPLICATED: the first occurrence, where known */
    const struct settle_hint *settle; /* the settle that may have paid the row's win, or NULL */
    bool settles_unknown;             /* no settle was found, but not all were searched */
};

struct currency_total {
    char code[SHORT_ID_MAX + 1];
    unsigned scale;
    nanos file, ledger, cut_off;
};

/* The skipped rows of one category and currency. */
struct skipped {
    char category[TYPE_ALIAS_MAX + 1];
    char currency[SHORT_ID_MAX + 1]; /* empty for rows that are not summed */
    uint64_t rows;
    nanos amount;
};

struct run {
    const struct reconcile_request *request;
    struct statement statement;
    int64_t from_ms, to_ms;           /* the period */
    int64_t scan_from_ms, scan_to_ms; /* the period and its margins */
    bool scanned_all;                 /* the ledger has nothing beyond the margins */
    bool key_has_player;
    struct sorter *items, *differences;
    /* Booked payouts and returns without a row, sorted by their withdrawal. */
    struct sorter *payouts;
    struct bytes buffer;
    char round[RECORD_ID_MAX + 1]; /* of the ledger record being translated */
    struct fault fault;
    struct settles settles;

    uint64_t counts[FINDINGS];
    uint64_t rows, skipped, outside_period;
    bool has_compared_row;
    struct currency_total totals[RUN_CURRENCIES_MAX]; /* sorted by code */
    struct skipped skipped_groups[RUN_SKIPPED_MAX]; /* the last one takes all further categories */
    size_t n_totals, n_skipped_groups;
};

/* Reports run->fault as a failure of the node's temporary storage. */
static inline int run_storage_failed(struct run *run)
{
    return problem_set(run->request->problem, PROBLEM_UNAVAILABLE, "%s", run->fault.text);
}

/* ledger.c. Returns 1 and the item, 0 if a statement would not list the record, or -1. */
int ledger_item(struct run *run, const struct record *r, struct item *item);
/* Looks up a row's transaction by its id, in case it was booked outside the scanned time. Returns
 * as ledger_item does. */
int ledger_find_distant(struct run *run, const struct item *row, struct item *item);
/* Likewise for a refund, chargeback or reversal that is listed under the id of what it undoes. */
int ledger_find_by_own_id(struct run *run, const struct item *row, struct item *item);
/* Whether the dialect may have accepted this row's transaction without a record. */
bool ledger_may_omit(const struct run *run, const struct item *row);

/* match.c. Consumes run->items and run->payouts. */
int match_items(struct run *run);
/* Places an item in the run's period. */
struct side side_of(const struct run *run, const struct item *item);

/* parts.c. Among the rows and ledger items of one id, adds the rows that are parts of one
 * transaction to the first of them, and removes the others. No row may be paired yet. Returns the
 * number of rows that are left. */
size_t parts_add_up(const struct run *run, struct side *rows, size_t n_rows,
                    const struct side *ledger, size_t n_ledger);

/* settles.c. Call settles_note for every scanned record. If the comparison is of a win that the
 * ledger lacks, settles_find then sets its `settle` or `settles_unknown`. It may start another scan
 * of the ledger, so the first scan must have ended. */
void settles_note(struct run *run, const struct record *r);
int settles_find(struct run *run, struct comparison *c);

/* skipped.c */
void skipped_add(struct run *run, struct slice category, const struct item *row);
int skipped_write(struct run *run, struct writer *w);

/* result.c */
int result_add(struct run *run, const struct comparison *c);
int result_write(struct run *run);

/* difference.c. The last three append to `out`, in the format of the response. */
const char *finding_name(enum finding finding);
void difference_render(const struct run *run, const struct comparison *c, unsigned scale,
                       struct bytes *out);
void difference_csv_header(const struct run *run, struct bytes *out);
/* A row of the kind `incomplete`, which has only a detail. */
void difference_csv_gap(const struct run *run, const char *detail, struct bytes *out);

#endif
