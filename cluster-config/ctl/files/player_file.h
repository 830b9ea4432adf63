/* Reads and validates the rows of `florinctl import players`: one row per player and currency.
 * One thread. An int result is 0, or -1 with the fault set. */
#ifndef FLORIN_CTL_PLAYER_FILE_H
#define FLORIN_CTL_PLAYER_FILE_H

#include "api/files/csv/table.h"
#include "cluster-config/ctl/files/input.h"

enum {
    IMPORT_LIMITS = LIMIT_KINDS * LIMIT_PERIODS,
    IMPORT_CURRENCIES_MAX = 512,
    IMPORT_RULE_SETS_MAX = 64
};

enum player_field {
    IMPORT_PLAYER,
    IMPORT_CURRENCY,
    IMPORT_BALANCE,
    IMPORT_STATUS,
    IMPORT_UNTIL,
    IMPORT_EXCLUDED_UNTIL,
    IMPORT_SEGMENT,
    IMPORT_RULE_SET,
    IMPORT_UNIT,
    IMPORT_FIRST_LIMIT, /* + kind * LIMIT_PERIODS + period */
    IMPORT_FIELDS = IMPORT_FIRST_LIMIT + IMPORT_LIMITS,
};

/* A currency and its control totals. */
struct import_currency {
    char code[SHORT_ID_MAX + 1];
    int scale; /* -1: the cluster has no such currency */
    uint64_t balances;
    nanos in_file, imported, already_imported;
    uint64_t total_line; /* a total row without a known label, by --last-row total; or 0 */
};

struct player_row {
    bool is_total; /* a total row, of which only currency and balance are set */
    struct slice player, segment, rule_set; /* valid until the next row */
    struct import_currency *currency;       /* NULL if the row has none */
    nanos balance;
    enum player_status status;
    int64_t until_ms;            /* 0: no end */
    nanos limits[IMPORT_LIMITS]; /* -1: none */
};

struct player_file {
    struct ctl *ctl;
    struct csv_table table;
    struct zone *zone;
    json_t *ignored;
    const char *mapped[IMPORT_FIELDS]; /* by --map, or NULL */
    int columns[IMPORT_FIELDS];
    struct import_currency currencies[IMPORT_CURRENCIES_MAX];
    size_t n_currencies;
    char rule_sets[IMPORT_RULE_SETS_MAX]
                  [SHORT_ID_MAX + 1]; /* those that the cluster has confirmed */
    size_t n_rule_sets;
    uint64_t empty_balances; /* rows read that name a currency but leave its balance empty */
    int request_error;       /* the exit code of a failed look-up, already printed */
};

/* Borrows both arguments; *f must not move. Close it whether or not this succeeds. */
int player_file_open(struct player_file *f, struct ctl *ctl, const struct input *input,
                     struct fault *fault);
void player_file_close(struct player_file *f);

/* Interprets the row that csv_table_next has read. Asks the cluster about each new currency and
 * rule set. */
int player_file_row(struct player_file *f, struct player_row *row, struct fault *fault);

#endif
