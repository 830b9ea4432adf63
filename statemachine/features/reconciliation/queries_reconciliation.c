/* QUERY_RECONCILIATIONS: see types/staff/reconciliation.h. */
#include "statemachine/features/reconciliation/reconciliation.h"

static int append_with_summary(const struct state *s, const struct reconciliation *r,
                               struct bytes *out, struct fault *fault)
{
    struct slice summary;

    if (state_reconciliation_summary(s, r->id, &summary, fault) != 0) {
        return -1;
    }
    reconciliation_append(out, r);
    blob_append(out, summary);
    return 0;
}

static int list(const struct state *s, const struct query *q, struct bytes *out,
                struct fault *fault)
{
    struct reconciliation_totals totals;
    struct reconciliation r;

    if (state_reconciliation_totals(s, &totals, fault) != 0) {
        return -1;
    }
    uint64_t first = q->seq == 0 || q->seq > totals.last ? totals.last : q->seq - 1;

    for (unsigned i = 0; i < first && i < q->limit && out->len < LIST_STEP_BYTES; i++) {
        if (state_reconciliation_at(s, first - i, &r, fault) != 0 ||
            append_with_summary(s, &r, out, fault) != 0) {
            return -1;
        }
    }
    return 0;
}

static int show(const struct state *s, const struct query *q, const struct reconciliation *r,
                struct bytes *out, struct fault *fault)
{
    struct saved_difference difference;

    if (append_with_summary(s, r, out, fault) != 0) {
        return -1;
    }
    for (uint64_t i = q->seq;
         i < r->n_differences && i - q->seq < q->limit && out->len < LIST_STEP_BYTES; i++) {
        if (state_difference(s, r->id, (unsigned)i + 1, &difference, fault) != 0) {
            return -1;
        }
        saved_difference_append(out, &difference);
    }
    return 0;
}

int query_reconciliations(struct state *s, const struct query *q, struct bytes *out,
                          struct answer *a, struct fault *fault)
{
    struct reconciliation r;
    int rc;

    if (q->name.len == 0) {
        rc = list(s, q, out, fault);
    } else if ((rc = state_reconciliation(s, q->name, &r, fault)) == 1 && r.number != 0) {
        rc = show(s, q, &r, out, fault);
    } else {
        a->verdict = VERDICT_UNKNOWN_RECONCILIATION;
    }
    a->payload = slice_of_bytes(out);
    return rc < 0 ? -1 : 0;
}
