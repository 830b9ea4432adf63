/* Searches all shards for the payments of a period, newest first, for one page of a list.
 *
 * The pages of one list together have each payment that the period had at the first page, once.
 * Worker threads. Functions that return int return 0, or -1 with the problem set. */
#ifndef FLORIN_PAYMENT_SEARCH_H
#define FLORIN_PAYMENT_SEARCH_H

#include "api/request/submit.h"
#include "api/v1/lookups/amount_range.h"
#include "api/v1/lookups/payment_cursor.h"

struct payment_filter {
    int64_t from_ms, end_ms;   /* Unix ms; from_ms <= time < end_ms */
    bool types[UINT8_MAX + 1]; /* by enum command_type */
    bool applied, rejected;
    char gateway[ID_MAX + 1], currency[ID_MAX + 1]; /* empty: any */
    struct amount_range amounts;
    char segments[ID_MAX + 1], excluded_segments[ID_MAX + 1]; /* lists, as reports take them */
};

/* What the list shows of a record. */
struct payment_row {
    bool matches; /* else it only marks how far its shard has been searched */
    unsigned shard;
    uint64_t seq, at_ms;
    enum command_type type;   /* for an `unallocated` record, the type that it acts as */
    enum command_type undoes; /* of a reversal or correction: the type that it undoes; 0: unknown */
    enum verdict verdict;
    uint8_t scale;
    int64_t requested_minor;
    wide_sum paid_out_minor; /* to the gateway; negative if the money came from there */
    struct slice id, original, player, gateway, currency, principal;
    struct slice owner, reversed; /* of a reversal: the principal and id of what it reverses */
};

struct payment_search {
    struct exchange *x;
    const struct payment_filter *filter;
    struct payment_cursor cursor; /* where the list continues */
    unsigned n_windows;           /* read so far; each examines about QUERY_RECORDS_MAX records */
    struct payment_lane {
        uint64_t floor;        /* the last seq before the period */
        struct ticket *window; /* what `rows` borrow from, or NULL */
        struct bytes rows;     /* the rest of the window as struct payment_row, oldest first */
    } lanes[SHARDS_MAX + 1];
};

/* Borrows the filter. `after` is NULL for the first page. Fails with history_changed if `after` is
 * of another period or history. Call payment_search_end in either case. */
[[nodiscard]] int payment_search_begin(struct payment_search *s, struct exchange *x,
                                       const struct payment_filter *filter,
                                       const struct payment_cursor *after);

bool payment_search_is_done(const struct payment_search *s);

/* Takes the next row of a search that is not done. The row is valid until the next step. The first
 * step reads a window of each shard, and a later step at most one window. For a reversal, a
 * step also reads the reversed transaction, and under a filter by segment, the player. */
int payment_search_step(struct payment_search *s, struct payment_row *row);

void payment_search_end(struct payment_search *s);

#endif
