/* Sends an operation as Beexar (bet, win, rollback, balance) or Stripe (deposit, refund,
 * chargeback, reverse) would, with the encoders of `florinctl provider test`. Any thread. */
#ifndef FLORIN_JEPSEN_DIALECT_H
#define FLORIN_JEPSEN_DIALECT_H

#include "jepsen/history/op.h"
#include "tests/cluster/http.h"

#define DIALECT_SECRET "whsec_dialect-secret-for-tests"

/* One attempt at the endpoint `url`. Adds the result to `value`, with the names of the history. */
enum ending dialect_call(struct http *http, const char *url, const struct op *op, json_t *value);

#endif
