/* Computes the rows of a report from a reader's connection, on the reader's thread. Database errors
 * stay in the connection. */
#ifndef FLORIN_REPORTING_ROWS_H
#define FLORIN_REPORTING_ROWS_H

#include "node/reporting/database/database.h"
#include "node/reporting/feed_source.h"

/* Of a withdrawal's current entry. A hold can lose its expiry after the database has noted it. */
static inline bool rows_hold_is_kept(const struct feed_entry *entry)
{
    return entry->context.hold_expires_ms == INT64_MAX; /* HOLD_NEVER */
}

/* expired.c: zeroes the amount of each hold that was kept, from expired_hold_scan's `holds`. Holds
 * up to the position's expired_ms need no check. Returns 0, or -1 if the ledger cannot be read. */
int expired_holds_check(struct database *db, struct feed_source *source, struct bytes *holds,
                        struct fault *fault);
/* expired.c, for the writer: moves expired_ms up to the last entry, if the ledger answers. */
void expired_holds_book(struct database *db, struct feed_source *source);

/* Every report except REPORT_EXCEPTIONS and those of rows_players.h. Of a statement, only the
 * opening and closing rows. Returns 0, or -1 if the ledger cannot be read. */
int rows_of_totals(struct database *db, struct feed_source *source,
                   const struct report_query *query, struct report_table *table,
                   struct fault *fault);

/* The opening and closing rows of a statement whose period is cut off at `end_ms`, the end of a
 * bucket within that period. Only their figures differ from the whole period's. Returns as above.
 */
int rows_of_statement_until(struct database *db, struct feed_source *source,
                            const struct report_query *query, int64_t end_ms,
                            struct report_table *table, struct fault *fault);

/* Returns as above. */
int rows_of_exceptions(struct database *db, struct feed_source *source,
                       const struct report_query *query, struct report_table *table,
                       struct fault *fault);

/* All rows of a statement. Returns as above. */
int rows_of_statement(struct database *db, struct feed_source *source,
                      const struct report_query *query, struct report_table *table,
                      struct fault *fault);

#endif
