/* Lets a handler read a report of one shard for a check of its own. Worker threads;
 * the call blocks. */
#ifndef FLORIN_REPORT_CONSULT_H
#define FLORIN_REPORT_CONSULT_H

#include "api/backend/report_table.h"
#include "api/request/exchange.h"

enum consultation {
    CONSULTED,         /* the table has the first page, with everything acknowledged before */
    CONSULT_NO_REPORT, /* this node's shard has its reports turned off */
    CONSULT_FAILED,    /* the shard or its reports did not answer within wait_ms */
    CONSULT_ENDED,     /* the visitor has returned false */
};

/* `query` is the report's query string, without `after`. The caller's rights do not matter, and `x`
 * is left as it was. The caller releases the table in every case. */
enum consultation report_consult(const struct exchange *x, unsigned shard, const char *report,
                                 const char *query, unsigned wait_ms, struct report_table *table);

/* Visits the rows of every page, until `visit` returns false. Each page may take wait_ms. */
enum consultation report_consult_all(const struct exchange *x, unsigned shard, const char *report,
                                     const char *query, unsigned wait_ms,
                                     bool (*visit)(void *context, const struct report_row *row),
                                     void *context);

/* Appends a parameter to a query string, and escapes its value. Appends no NUL. */
void report_query_add(struct bytes *query, const char *name, struct slice value);

#endif
