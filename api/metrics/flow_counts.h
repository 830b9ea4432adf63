/* Counts one principal's transactions by flow and result, so that the alert FlorinFlowDegraded can
 * compare a flow's share of faults with its usual share.
 *
 * A flow is one of enum booking, `rollback`, or the path of any other route that writes. A player
 * who keeps retrying counts once, until another player has a fault in that flow.
 *
 * All zeros is a principal that has sent nothing. The functions do no I/O, and take no lock. */
#ifndef FLORIN_METRICS_FLOW_COUNTS_H
#define FLORIN_METRICS_FLOW_COUNTS_H

#include "statemachine/base/bytes.h"

enum flow_result {
    FLOW_BOOKED,
    FLOW_REFUSED, /* This one and the following are faults. */
    FLOW_HELD,
    FLOW_TOMBSTONE,
    FLOW_UNALLOCATED,
    FLOW_RESULTS,
};

struct flow_counts {
    struct flow_count *flows; /* owned; the routes bound their number */
    size_t n;
};

/* `flow` is static. `player` is empty if it is not known. */
void flow_counts_add(struct flow_counts *counts, const char *flow, enum flow_result result,
                     struct slice player);

/* Appends the series of florin_flow_transactions_total, without their header. */
void flow_counts_write(const struct flow_counts *counts, const char *principal, const char *role,
                       struct bytes *out);

void flow_counts_release(struct flow_counts *counts);

#endif
