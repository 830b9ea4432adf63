/* Decodes the approvals in a query's answer; decoded_approval.h has the contract. */
#include "api/v1/staff/decoded_approval.h"

int approval_decode(struct exchange *x, struct cursor *in, struct decoded_approval *d)
{
    const struct approval *a = &d->approval;
    struct fault fault;

    d->approval = approval_take(in);
    struct cursor charge = cursor_of(a->charge.base, a->charge.len);

    charge_take(&charge, &d->charge);
    return in->failed || charge.failed ||
                   command_decode(a->operation.base, a->operation.len, &d->operation, &fault) != 0
               ? problem_set(&x->problem, PROBLEM_INTERNAL, "An approval is malformed.")
               : 0;
}

int approvals_visit_pending(struct exchange *x, enum ticket_kind consistency, struct slice player,
                            approval_visit_fn *visit, void *context)
{
    struct query q = {QUERY_APPROVALS, .id = slice_of(approval_status_name(APPROVAL_PENDING)),
                      .player = player, .limit = QUERY_RECORDS_MAX};
    struct decoded_approval d;
    int rc = 0;

    do {
        struct ticket *held;
        struct answer a;

        if (reads_ask(x, consistency, &q, &held, &a) != 0) {
            return -1;
        }
        struct cursor in = cursor_of(a.payload.base, a.payload.len);

        cursor_u32(&in);
        q.seq = cursor_u64(&in);
        while (in.left > 0 && (rc = approval_decode(x, &in, &d)) == 0) {
            visit(context, &d);
        }
        ticket_release(held);
    } while (rc == 0 && q.seq != 0);
    return rc;
}
