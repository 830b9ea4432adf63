/* Reads a statement's rows as items. One thread. A fault describes an error in the user's input. */
#ifndef FLORIN_RECONCILE_STATEMENT_H
#define FLORIN_RECONCILE_STATEMENT_H

#include "node/reconcile/settings.h"

enum { STATEMENT_ZONES_MAX = 32, STATEMENT_SCALES_MAX = 64 };

struct statement {
    struct settings settings;
    struct csv_table table;
    int dropped_currency; /* by csv_table_find_dropped */
    int columns[COLUMNS]; /* positions in the file, or CSV_NO_COLUMN */
    int date_column;      /* holds the date if the time column has only a time of day */
    int status_column;    /* of a round */
    int payout_column;    /* has the id of a withdrawal, if the id column has another one */
    bool by_round;
    bool has_round_totals; /* a row is a whole round, with its bet and win */

    /* Of the rows read so far. */
    int64_t first_ms, last_ms;      /* INT64_MAX and 0 without times */
    int64_t sign_votes[ITEM_TYPES]; /* positive amounts less negative ones */
    bool guessed_zone;              /* a time had no zone, so it was read in tz */
    struct {
        char name[ZONE_NAME_MAX + 1];
        struct zone *zone; /* NULL if tzdata has none of this name */
    } zones[STATEMENT_ZONES_MAX];
    size_t n_zones;
    struct ledger_source *ledger; /* NULL in a preview */
    struct bytes *unread;         /* the request's */
    struct {
        char currency[SHORT_ID_MAX + 1];
        int scale;
    } scales[STATEMENT_SCALES_MAX];
    size_t n_scales;

    struct slice skipped_as; /* the category of the latest row, if it is an ITEM_SKIP */
};

/* Reads the options and finds the header. 0 or -1. Close the statement in either case. */
int statement_open(struct statement *s, const struct reconcile_request *request,
                   struct fault *fault);
void statement_close(struct statement *s);

/* Maps as many columns as it can. Returns -1 if the rows cannot be read with those. If `strict`
 * refuses unread columns, the reason is in *unread and not in the fault. */
int statement_map(struct statement *s, struct fault *fault);

/* 1 and an item with the amount as written; 0 at the end; or -1. An ITEM_SKIP has a currency and an
 * amount if the row's are readable. */
int statement_next(struct statement *s, struct item *item, struct fault *fault);

/* Turns an amount as written into one that is positive towards the player, once all rows are read.
 * Statements differ in which types they write as negative, so the sign that most rows of a type
 * have counts as its normal direction. */
void statement_orient(const struct statement *s, struct item *item);

/* times.c. Sets the item's time from the current row. 0 or -1. */
int statement_read_time(struct statement *s, struct item *item, struct fault *fault);

/* True if times were read as UTC from a column whose zone the user chose when exporting it. */
bool statement_guesses_zone(const struct statement *s);

#endif
