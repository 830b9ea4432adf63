/* Reads a statement's rows as items.
 *
 * Providers and gateways each have their own layout, so the columns are found by their headers. The
 * columns that exist also decide, unless the user does, whether a row is a transaction or a whole
 * round. Call the functions in this order: statement_open, statement_map, statement_next for each
 * row, and only then statement_orient for each item. Rows that are not compared, such as fees and
 * totals, come as ITEM_SKIP, so that the result can count them.
 *
 * One thread. A fault describes an error in the user's input. */
#ifndef FLORIN_RECONCILE_STATEMENT_H
#define FLORIN_RECONCILE_STATEMENT_H

#include "statemachine/files/csv/unread.h"
#include "node/reconcile/settings.h"

enum { STATEMENT_ZONES_MAX = 32, STATEMENT_SCALES_MAX = 64 };

struct statement {
    struct settings settings;
    struct csv_table table;
    int dropped_currency; /* a currency column that the user has chosen to ignore */
    int columns[COLUMNS]; /* positions in the file, or CSV_NO_COLUMN */
    int date_column;      /* holds the date if the time column has only a time of day */
    int status_column;    /* of a round */
    int payout_column;    /* has the id of a withdrawal, if the id column has another one */
    int own_id_column;    /* has the id of a refund or chargeback, likewise */
    int merchant_column;  /* Adyen's merchant account */
    int order_column, capture_column, batch_column; /* tell Adyen's rows of one payment apart */
    bool by_round;
    bool has_round_totals; /* a row is a whole round, with its bet and win */

    /* These describe the rows that have been read so far. */
    int64_t first_ms, last_ms; /* of the compared rows; INT64_MAX and 0 without times */
    /* The start of the day of first_ms, and the end of the day of last_ms. The days are those of tz
     * if the user gave it, and otherwise those of the zone in which each time is written. */
    int64_t days_from_ms, days_to_ms;
    /* For each type, the rows with a positive amount less those with a negative amount. */
    int64_t sign_votes[ITEM_TYPES];
    uint64_t n_rows;    /* without totals, counts and notes */
    struct amounts sum; /* of those rows, as they are written */
    struct csv_unread unread;
    bool has_own_merchant, has_other_merchant; /* by merchant_column */
    bool guessed_zone;                         /* a time had no zone, so it was read in tz */
    struct {
        char name[ZONE_NAME_MAX + 1];
        struct zone *zone; /* NULL if tzdata has none of this name */
    } zones[STATEMENT_ZONES_MAX];
    size_t n_zones;
    struct ledger_source *ledger;      /* NULL in a preview */
    const struct statement_form *form; /* the request's, or NULL */
    struct slice merchant_id;          /* the request's */
    struct {
        char currency[SHORT_ID_MAX + 1];
        int scale;
    } scales[STATEMENT_SCALES_MAX];
    size_t n_scales;

    struct slice skipped_as; /* the category of the latest row, if it is an ITEM_SKIP */
};

/* Reads the options and finds the header. 0 or -1. Close the statement in either case. `causes` is
 * as in struct csv_options. */
[[nodiscard]] int statement_open(struct statement *s, const struct reconcile_request *request,
                                 struct csv_causes *causes, struct fault *fault);
void statement_close(struct statement *s);

/* Finds the column of each field, and maps as many as it can even after an error. Returns 0, or -1
 * if the rows cannot be read with these columns and that cause is not deferred. */
[[nodiscard]] int statement_map(struct statement *s, struct fault *fault);

/* Reads the next row. Returns 1 and an item whose amount has the sign that the file gives it, 0 at
 * the end, or -1. An ITEM_SKIP has a currency and an amount only if the row's are readable. */
[[nodiscard]] int statement_next(struct statement *s, struct item *item, struct fault *fault);

/* Makes an item's amount positive towards the player. Call it only after all rows have been read.
 * Statements differ in which types they write as negative, so the sign that most rows of a type
 * have counts as that type's normal direction. If most bets are written as 5, a bet of 5 becomes
 * -5, and a bet of -5 becomes 5 and shows up as a difference. statement.c lists the rows to which
 * no majority applies. */
void statement_orient(const struct statement *s, struct item *item);

static inline bool statement_has_profile(const struct statement *s, const char *name)
{
    return slice_is(slice_of(s->settings.profile), name);
}

/* Whether the row's own id is that of a Stripe dispute, which can have several chargebacks. */
static inline bool statement_names_dispute(const struct statement *s, const struct item *row)
{
    return row->type == ITEM_CHARGEBACK && row->own_id[0] != '\0' &&
           statement_has_profile(s, "stripe");
}

/* Whether the file is a PayPal report, which tags each row in its first column. */
static inline bool statement_has_tags(const struct statement *s)
{
    return slice_is(s->table.header.cells[0], "CH");
}

/* Reads the current row's amounts as they are written, and does not count them. Returns false if
 * they are invalid. */
bool statement_peek_amounts(struct statement *s, struct amounts *out);

/* other_rows.c. Returns 1 and sets skipped_as if the current row is a total, a count or a note, 0
 * if it must be read, or -1. */
[[nodiscard]] int statement_skip_other_row(struct statement *s, struct fault *fault);
/* As csv_options.is_preamble. */
bool statement_is_preamble(const struct csv_row *header, const struct csv_row *row);

/* parts.c. Says in the item of the current row whether it may be a part of a transaction. */
void statement_note_part(struct statement *s, struct item *item);

/* unread.c. Replaces *note with a NUL-terminated text that names the unread columns and their
 * remedy. It stays empty if there are none. */
void statement_describe_unread(const struct statement *s, struct bytes *note);
/* Writes the members `unread_columns` and `ignored_columns`, each unless it is empty. */
void statement_write_unread(const struct statement *s, struct writer *w);

/* times.c. Sets the item's time from the current row. 0 or -1. */
[[nodiscard]] int statement_read_time(struct statement *s, struct item *item, struct fault *fault);

/* True if times in a column named `created` were read as UTC for want of a zone. The user may have
 * chosen another zone when exporting that column. */
bool statement_guesses_zone(const struct statement *s);

#endif
