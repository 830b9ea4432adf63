/* Answers QUERY_LEDGER with the name LEDGER_PAYMENTS (types/payment_scan.h). Loop thread. */
#ifndef FLORIN_QUERIES_PAYMENTS_H
#define FLORIN_QUERIES_PAYMENTS_H

#include "statemachine/machine_private.h"

/* Appends the records to m->records. Returns 0, or -1 if a read of the store failed. */
[[nodiscard]] int query_payments(struct machine *m, const struct query *q, struct answer *a,
                                 struct fault *fault);

#endif
