/* Computes the rows of a report from a reader's connection, on the reader's thread. Database errors
 * stay in the connection. */
#ifndef FLORIN_REPORTING_ROWS_H
#define FLORIN_REPORTING_ROWS_H

#include "node/reporting/database/database.h"
#include "node/reporting/feed_source.h"

static inline struct slice rows_provider_of(const struct feed_entry *entry)
{
    const struct record *r = &entry->record;
    bool of_provider = r->debit.kind == ACCOUNT_PROVIDER || r->credit.kind == ACCOUNT_PROVIDER ||
                       entry->context.subject_type == COMMAND_ADJUST;

    return of_provider ? r->principal : slice_of("");
}

/* Of a withdrawal's current entry. A hold can lose its expiry after the database has noted it. */
static inline bool rows_hold_is_kept(const struct feed_entry *entry)
{
    return entry->context.hold_expires_ms == INT64_MAX; /* HOLD_NEVER */
}

/* Every report except REPORT_EXCEPTIONS and those of rows_players.h. Of a statement, only the
 * opening and closing rows. Returns 0, or -1 if the ledger cannot be read. */
int rows_of_totals(struct database *db, struct feed_source *source,
                   const struct report_query *query, struct report_table *table,
                   struct fault *fault);

/* Returns as above. */
int rows_of_exceptions(struct database *db, struct feed_source *source,
                       const struct report_query *query, struct report_table *table,
                       struct fault *fault);

/* All rows of a statement. Returns as above. */
int rows_of_statement(struct database *db, struct feed_source *source,
                      const struct report_query *query, struct report_table *table,
                      struct fault *fault);

#endif
