/* An open file of `florinctl import`: its columns, its options, and what has been learnt from the
 * cluster about its currencies, rule sets, providers and gateways.
 *
 * All imports use this struct, despite its name. player_file_row reads a row of players, which has
 * one player and one currency. transaction_file.h and restriction_file.h read the other rows.
 *
 * One thread. An int result is 0, or -1 with the fault set. The exception is a failed request to
 * the cluster. That sets request_error, and may leave any result and fault, so the caller must test
 * request_error before it trusts either. */
#ifndef FLORIN_CTL_PLAYER_FILE_H
#define FLORIN_CTL_PLAYER_FILE_H

#include "statemachine/files/csv/units.h"
#include "statemachine/types/specs/record_fields.h"
#include "cluster-config/ctl/files/input.h"

enum {
    IMPORT_LIMITS = LIMIT_KINDS * LIMIT_PERIODS,
    IMPORT_CURRENCIES_MAX = 512,
    IMPORT_RULE_SETS_MAX = 64,
    IMPORT_COUNTERPARTS_MAX = 256,
    IMPORT_CELL_BYTES_MAX = 512, /* of an id */
    IMPORT_LABELS_MAX = 8,
    IMPORT_TYPES = 7, /* of transactions */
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
    IMPORT_TIME_ZONE,
    IMPORT_PERSON,
    IMPORT_DEBT,
    IMPORT_FIRST_LIMIT, /* + kind * LIMIT_PERIODS + period */
    IMPORT_FIRST_USED = IMPORT_FIRST_LIMIT + IMPORT_LIMITS,
    /* The fields of transactions. A transaction also uses IMPORT_BALANCE for its amount, and
     * IMPORT_UNTIL for its time. A file of restrictions has its restriction in IMPORT_TYPE. */
    IMPORT_TYPE = IMPORT_FIRST_USED + IMPORT_LIMITS,
    IMPORT_ID,
    IMPORT_PROVIDER,
    IMPORT_GATEWAY,
    IMPORT_BET,
    IMPORT_ORIGINAL,
    IMPORT_REFERENCE,
    IMPORT_ROUND,
    IMPORT_GAME,
    IMPORT_KIND,
    IMPORT_FIRST_PROVIDED, /* + the index in PROVIDER_FIELDS */
    IMPORT_FIELDS = IMPORT_FIRST_PROVIDED + PROVIDER_FIELD_COUNT,
};

/* The columns of one kind of file. */
struct import_form {
    const char *names[IMPORT_FIELDS]; /* as in struct csv_field */
    const char *unread_advice;        /* as input_advice.text */
    /* Optional. The values by which a column says that a row is not booked yet, or NULL. */
    const char *(*pending_words)(struct slice header);
    enum player_field id; /* the field that has the row's own id */
};

extern const struct import_form player_form;

#define IMPORT_RESTRICTIONS_STEP "docs/integrating/migration.md#carry-over-restrictions"

struct control_total {
    uint64_t rows;
    nanos in_file, imported, already_imported;
};

/* What is kept of a row beside its JSON. */
struct spooled_row {
    struct control_total *total; /* or NULL */
    nanos amount;
    int64_t at_ms; /* of a transaction, or 0 */
    /* `len` is that of the row's JSON. `follows` is set if the row should go in the same batch as
     * the row before it. */
    uint64_t line, len, follows;
};

/* A currency and its control totals. */
struct import_currency {
    char code[SHORT_ID_MAX + 1];
    int scale;        /* -1: the cluster has no such currency */
    int minor_places; /* by csv_minor_places */
    struct control_total balances, transactions[IMPORT_TYPES];
    nanos debt;
    /* The line of the total row with an unknown label that --last-row total skips, or 0. */
    uint64_t total_line;
};

struct player_row {
    bool is_total;        /* a total row, whose status and limits are not read */
    bool has_placeholder; /* until_ms stands for a missing date, as 1970-01-01 does */
    struct slice player, segment, rule_set, time_zone,
        same_person_as;               /* valid until the next row */
    struct import_currency *currency; /* NULL if the row has none */
    nanos balance, debt;
    enum player_status status;
    int64_t until_ms;                                 /* 0: no end */
    nanos limits[IMPORT_LIMITS], used[IMPORT_LIMITS]; /* -1: none */
};

/* --map label.NAME=COLUMN. Both texts borrow from the option. */
struct import_label {
    struct slice name;
    const char *header;
    int column;
};

struct player_file {
    struct ctl *ctl;
    const struct import_form *form;
    struct csv_table table;
    struct zone *zone;
    const char *mapped[IMPORT_FIELDS]; /* by --map, or NULL */
    int columns[IMPORT_FIELDS];
    int dropped[IMPORT_FIELDS]; /* by csv_table_find_dropped */
    struct import_label labels[IMPORT_LABELS_MAX];
    size_t n_labels;
    const char *pending_words[CSV_COLUMNS_MAX]; /* of each column that is not imported, or NULL */
    struct import_currency currencies[IMPORT_CURRENCIES_MAX];
    size_t n_currencies;
    /* The cache of player_file_known: for each path, the response, or null if not found. */
    json_t *known;
    int64_t usage_at_ms;     /* by --usage-at, or 0 */
    uint64_t empty_balances; /* rows read that name a currency but leave its balance empty */
    struct csv_unit unit;
    /* For each number of minor places: an example of an amount as --amount-scale has
     * read it, or empty. */
    char scaled[NANOS_SCALE + 1][160];
    /* For player ids [0] and for other ids [1]: a message about the first UUID in capitals, if the
     * option that decides its case is missing. */
    struct fault capitals[2];
    struct fault formatted_player; /* about the first player id such as 100,234, or empty */
    char lowered[IMPORT_FIELDS][IMPORT_CELL_BYTES_MAX + 1]; /* for player_file_id */
    /* For each id of this row that has a UUID in capitals: the spelling that was not chosen. */
    struct slice other_case[IMPORT_FIELDS];
    unsigned case_look_ups;
    /* The amounts above zero so far, in currencies with decimal places: all of them, and those that
     * are balances or the amounts of transactions. */
    struct import_amounts {
        uint64_t count;
        bool has_fraction;
    } all_amounts, main_amounts;
    int request_error; /* the exit code of a failed look-up, already printed */
};

/* Borrows its arguments; *f must not move. Close it whether or not this succeeds. */
[[nodiscard]] int player_file_open(struct player_file *f, struct ctl *ctl,
                                   const struct import_form *form, const struct input *input,
                                   struct fault *fault);
void player_file_close(struct player_file *f);

/* Call this after reading all amounts. Fails if they may be in minor units. */
[[nodiscard]] int player_file_check_unit(const struct player_file *f, struct fault *fault);

/* Interprets the row that csv_table_next has read. Asks the cluster about each new currency and
 * rule set. */
[[nodiscard]] int player_file_row(struct player_file *f, struct player_row *row,
                                  struct fault *fault);

static inline struct slice player_file_text(const struct player_file *f, int field)
{
    return csv_text(&f->table, f->columns[field]);
}

/* Like csv_id, but applies the options for UUIDs in capitals, and judges formatted numbers. */
[[nodiscard]] int player_file_id(struct player_file *f, int field, struct slice *out,
                                 struct fault *fault);

/* For a row whose own id has a UUID in capitals: fails if the ledger has the spelling that was not
 * chosen, as after an earlier import with another option. The row would otherwise be booked twice.
 * `role` is "provider" or "gateway" for a transaction, and NULL for a player. Only the first 32
 * such ids of a file are looked up. Call this once for a row, after player_file_id. */
[[nodiscard]] int player_file_check_case(struct player_file *f, const char *role,
                                         struct slice counterpart, struct slice player,
                                         struct fault *fault);

/* Reads the row's currency, or else --currency. *out borrows from `f`. The caller sets *out to NULL
 * beforehand, and it stays NULL if the row has no currency. */
[[nodiscard]] int player_file_currency(struct player_file *f, struct import_currency **out,
                                       struct fault *fault);
/* Reads an amount in the currency `c`, which may be NULL. Leaves *out unchanged for an empty cell,
 * and for a limit's cell that says that there is no limit. */
[[nodiscard]] int player_file_amount(struct player_file *f, int field,
                                     const struct import_currency *c, nanos *out,
                                     struct fault *fault);
/* Checks that the cell names an existing `thing`: "provider", "gateway" or "rule-set". Returns the
 * name of its dialect, or "" if it has none. Otherwise returns NULL with the fault set. */
const char *player_file_known(struct player_file *f, int field, const char *thing,
                              struct fault *fault);

/* Whether the row's rule set has return_wait_s, so that a self-exclusion outlasts its end until the
 * player asks to return. player_file_known must have read that rule set. */
bool player_file_exclusion_lasts(const struct player_file *f);

#endif
