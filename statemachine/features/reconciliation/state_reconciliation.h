/* TABLE_RECONCILIATION: saved reconciliations. Numbers in keys are big-endian.
 *
 *   'r', text id                the reconciliation, staged or saved
 *   's', text id                its summary
 *   'd', text id, u16 number    a difference; an abandoned save may leave some beyond the last one
 *   'n', u64 number             the id
 *   't'                         the totals
 *
 * Return values, borrowing and threads are as in state.h. */
#ifndef FLORIN_STATE_RECONCILIATION_H
#define FLORIN_STATE_RECONCILIATION_H

#include "statemachine/state/state.h"
#include "statemachine/types/staff/reconciliation.h"

struct reconciliation_totals {
    uint64_t last;        /* the highest number in use */
    uint64_t bytes_today; /* stored on the UTC day of ledger time */
};

/* r->id borrows from `id`. If there is no such reconciliation, the other fields of *r are zero. */
[[nodiscard]] int state_reconciliation(const struct state *s, struct slice id,
                                       struct reconciliation *r, struct fault *fault);
void state_put_reconciliation(struct state *s, const struct reconciliation *r);
/* Stores the reconciliation with its summary, and enters it under its number. */
void state_publish_reconciliation(struct state *s, const struct reconciliation *r,
                                  struct slice summary);

/* These return 0 or -1. A missing row is damage. */
[[nodiscard]] int state_reconciliation_at(const struct state *s, uint64_t number,
                                          struct reconciliation *r, struct fault *fault);
[[nodiscard]] int state_reconciliation_summary(const struct state *s, struct slice id,
                                               struct slice *summary, struct fault *fault);
[[nodiscard]] int state_difference(const struct state *s, struct slice id, unsigned number,
                                   struct saved_difference *d, struct fault *fault);
/* *d may borrow from the row that this call replaces. Its slices are then invalid afterwards. */
void state_put_difference(struct state *s, struct slice id, unsigned number,
                          const struct saved_difference *d);

/* 0 or -1. */
[[nodiscard]] int state_reconciliation_totals(const struct state *s,
                                              struct reconciliation_totals *t, struct fault *fault);
void state_put_reconciliation_totals(struct state *s, const struct reconciliation_totals *t);

#endif
