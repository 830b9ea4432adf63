/* Compares a provider's or gateway's statement with the ledger, and counts every difference. A CSV
 * result lists them all, and other results list them up to a limit. It moves no money. The method
 * is an external sort-merge join:
 *
 * 1. statement.c turns the file's rows into items.
 * 2. ledger.c does the same for the counterparty's records in the period and a margin around it.
 *    The margin finds a bet that the provider dates at 23:59:59 on the period's last day, and the
 *    ledger two seconds later.
 * 3. All items are sorted on disk by transaction id or round.
 * 4. match.c pairs the items of each id, and result.c collects the differences.
 *
 * Memory use is bounded, however large the statement or the ledger is. Threads, ownership and
 * errors are as in api/backend/reconciler.h. docs/integrating/reconciliation.md has the rules as
 * users see them. */
#ifndef FLORIN_RECONCILE_H
#define FLORIN_RECONCILE_H

#include "api/backend/reconciler.h"

int reconcile_run(const struct reconcile_request *request);

/* Describes the file's layout, first rows and column mapping, and the first error in those rows. */
int reconcile_preview(const struct reconcile_request *request);

#endif
