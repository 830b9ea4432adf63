/* Compares a provider's or gateway's statement with the ledger by an external sort-merge join:
 *
 * 1. statement.c turns the file's rows into items.
 * 2. ledger.c does the same for the counterparty's records in the period and a margin around it.
 * 3. All items are sorted on disk by transaction id or round.
 * 4. match.c pairs the items of each id, and result.c collects the differences.
 *
 * Memory use does not depend on the size of the statement or the ledger. The contract is in
 * api/backend/reconciler.h. */
#ifndef FLORIN_RECONCILE_H
#define FLORIN_RECONCILE_H

#include "api/backend/reconciler.h"

int reconcile_run(const struct reconcile_request *request);

/* Describes the file's layout, first rows and column mapping, and the first error in those rows. */
int reconcile_preview(const struct reconcile_request *request);

#endif
