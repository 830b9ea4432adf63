/* A principal's transactions in some period, by result. Totals of minutes and of nodes add up.
 *
 * Totals are plain data, and may be copied; all zeros means no transaction. The functions are pure.
 */
#ifndef FLORIN_METRICS_TRANSACTION_TOTALS_H
#define FLORIN_METRICS_TRANSACTION_TOTALS_H

#include "api/metrics/streak.h"
#include "api/metrics/transaction_result.h"
#include "api/metrics/unprotected.h"
#include "statemachine/types/command.h"

struct transaction_totals {
    uint64_t counts[TRANSACTION_RESULTS];
    /* The cause, if a node finds many players failing (failing.h). */
    char failure[CAUSE_CODE_MAX + 1];
    uint64_t last_booked_ms; /* Unix time; 0: none is known */
    struct streak streak;
    struct unprotected unprotected;
};

struct principal_totals {
    char name[SHORT_ID_MAX + 1];
    enum role role;
    struct transaction_totals totals;
};

void transaction_totals_add(struct transaction_totals *sum, const struct transaction_totals *part);

/* Why the principal is failing, or NULL. The result borrows from the totals, or is static. */
const char *transaction_totals_failure(const struct transaction_totals *t, uint64_t now_ms);

/* The form in which nodes send each other their totals. principal_totals_take returns false at the
 * end, or if the input is malformed. */
void principal_totals_append(const struct principal_totals *p, struct bytes *out);
bool principal_totals_take(struct cursor *in, struct principal_totals *p);

#endif
