/* Finds the transactions that have different effects in two ledgers, "told" and "booked", for
 * `ledger compare` (ledger_tail.c).
 *
 * The ledgers' common beginning is passed over, and the rest is sorted in temporary files. So only
 * the differences and the entries that close a row take memory. One thread. */
#ifndef FLORIN_CTL_LEDGER_EFFECTS_H
#define FLORIN_CTL_LEDGER_EFFECTS_H

#include <jansson.h>

#include "api/codec/value.h"
#include "statemachine/files/sorter.h"

/* Starts as all zeros. */
struct ledger_effects {
    struct sorter *sorter;     /* NULL while the ledgers are equal */
    struct bytes told, booked; /* of the current entries */
    struct bytes closings;     /* the effects that close a row of the exceptions report */
    json_t *row_ids; /* the id of each such row, or null, by the row's order; NULL without one */
};

/* Takes the next entry of each ledger, or NULL for a ledger that has ended. 0 or -1. */
[[nodiscard]] int ledger_effects_add(struct ledger_effects *e, const struct value *told,
                                     const struct value *booked, struct fault *fault);

/* Returns a new array of the differences, or NULL. Those of told transactions come first, and each
 * part is in its ledger's order. Call it once, after the last entries. */
json_t *ledger_effects_differences(struct ledger_effects *e, struct fault *fault);

void ledger_effects_release(struct ledger_effects *e);

#endif
