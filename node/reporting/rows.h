/* Computes the rows of a report from a reader's connection, on the reader's thread. Database errors
 * stay in the connection. */
#ifndef FLORIN_REPORTING_ROWS_H
#define FLORIN_REPORTING_ROWS_H

#include "node/reporting/database/database.h"
#include "node/reporting/feed_source.h"

/* Whether a withdrawal's hold has lost its expiry, which can happen after the database has noted
 * that expiry (expired.c). `entry` must have been read from the current state. */
static inline bool rows_hold_is_kept(const struct feed_entry *entry)
{
    return entry->context.hold_expires_ms == INT64_MAX; /* HOLD_NEVER */
}

/* expired.c: takes the `holds` of expired_hold_scan, and sets the amount of each hold that was kept
 * to zero. Holds up to the position's expired_ms need no check. Returns 0, or -1 if the ledger
 * cannot be read. */
[[nodiscard]] int expired_holds_check(struct database *db, struct feed_source *source,
                                      struct bytes *holds, struct fault *fault);
/* expired.c, for the writer: books the holds that have expired by the time of the last entry, and
 * moves the position's expired_ms there. Does nothing if the ledger cannot be read. */
void expired_holds_book(struct database *db, struct feed_source *source);

/* Adds the rows of any report except REPORT_EXCEPTIONS and those of rows_players.h. For a
 * statement, it adds only the opening and closing rows. Returns 0, or -1 if the ledger cannot be
 * read. */
[[nodiscard]] int rows_of_totals(struct database *db, struct feed_source *source,
                                 const struct report_query *query, struct report_table *table,
                                 struct fault *fault);

/* Adds the opening and closing rows of a statement whose period is cut off at `end_ms`, which must
 * be the end of a bucket within that period. Only the figures of these rows differ from the whole
 * period's, and not their times. Returns as rows_of_totals does. */
[[nodiscard]] int rows_of_statement_until(struct database *db, struct feed_source *source,
                                          const struct report_query *query, int64_t end_ms,
                                          struct report_table *table, struct fault *fault);

/* Adds the rows of REPORT_EXCEPTIONS. Returns as rows_of_totals does. */
[[nodiscard]] int rows_of_exceptions(struct database *db, struct feed_source *source,
                                     const struct report_query *query, struct report_table *table,
                                     struct fault *fault);

/* Adds all rows of a statement. Returns as rows_of_totals does. */
[[nodiscard]] int rows_of_statement(struct database *db, struct feed_source *source,
                                    const struct report_query *query, struct report_table *table,
                                    struct fault *fault);

#endif
