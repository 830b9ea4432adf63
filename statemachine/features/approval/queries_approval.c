/* QUERY_APPROVALS: see types/staff/approval.h. */
#include "statemachine/features/approval/approval.h"

/* Sets a->status to what a reader should see: the stored status may still be pending although the
 * approval has expired or its operation is obsolete. Writes nothing. Returns 0 or -1. */
static int update_status(const struct state *s, obsolete_fn *is_obsolete, struct approval *a,
                         struct fault *fault)
{
    struct command operation;

    a->status = approval_status_at(a, s->clock_ms);
    if (a->status != APPROVAL_PENDING) {
        return 0;
    }
    if (command_decode(a->operation.base, a->operation.len, &operation, fault) != 0) {
        return -1;
    }
    int rc = is_obsolete(s, &operation, fault);

    if (rc == 1) {
        a->status = APPROVAL_SUPERSEDED;
    }
    return rc < 0 ? -1 : 0;
}

static int count_pending(const struct state *s, obsolete_fn *is_obsolete,
                         const struct approval_queue *queue, struct fault *fault)
{
    struct approval a;
    int n = 0;

    for (unsigned i = 0; i < queue->n; i++) {
        if (state_approval(s, queue->numbers[i], &a, fault) != 0 ||
            update_status(s, is_obsolete, &a, fault) != 0) {
            return -1;
        }
        n += a.status == APPROVAL_PENDING;
    }
    return n;
}

static bool matches(const struct query *q, const struct approval *a)
{
    struct cursor in = cursor_of(a->charge.base, a->charge.len);
    struct charge charge;

    charge_take(&in, &charge);
    return (q->id.len == 0 || slice_is(q->id, approval_status_name(a->status))) &&
           (q->principal.len == 0 || slice_equal(q->principal, a->requester)) &&
           (q->player.len == 0 || slice_is(q->player, charge.player));
}

/* The highest number below `number` that may match the query, or 0. Every pending approval is in
 * the queue, so a query for pending approvals reads only the queue, and shortens *queue as it
 * goes. */
static uint64_t number_below(const struct query *q, struct approval_queue *queue, uint64_t number)
{
    if (!slice_is(q->id, approval_status_name(APPROVAL_PENDING))) {
        return number > queue->last ? queue->last : number - 1;
    }
    while (queue->n > 0 && queue->numbers[queue->n - 1] >= number) {
        queue->n--;
    }
    return queue->n > 0 ? queue->numbers[queue->n - 1] : 0;
}

static int list(const struct state *s, const struct query *q, obsolete_fn *is_obsolete,
                struct bytes *out, struct fault *fault)
{
    uint64_t before = q->seq != 0 ? q->seq : UINT64_MAX, number;
    struct approval_queue queue;
    struct approval a;
    int n_pending;

    if (state_approval_queue(s, &queue, fault) != 0 ||
        (n_pending = count_pending(s, is_obsolete, &queue, fault)) < 0) {
        return -1;
    }
    bytes_append_u32(out, (uint32_t)n_pending);
    bytes_append_u64(out, 0);
    for (unsigned read = 0, shown = 0; (number = number_below(q, &queue, before)) != 0; read++) {
        if (shown == q->limit || read == LIST_STEP_ROWS || out->len > LIST_STEP_BYTES) {
            store_le64(out->base + 4, before);
            break;
        }
        if (state_approval(s, number, &a, fault) != 0 ||
            update_status(s, is_obsolete, &a, fault) != 0) {
            return -1;
        }
        if (matches(q, &a)) {
            approval_append(out, &a);
            shown++;
        }
        before = number;
    }
    return 0;
}

int query_approvals(struct state *s, const struct query *q, obsolete_fn *is_obsolete,
                    struct bytes *out, struct answer *a, struct fault *fault)
{
    struct approval approval;
    int rc;

    if (q->name.len == 0) {
        rc = list(s, q, is_obsolete, out, fault);
    } else if ((rc = state_approval_by_id(s, q->name, &approval, fault)) == 1) {
        rc = update_status(s, is_obsolete, &approval, fault);
        approval_append(out, &approval);
    } else {
        a->verdict = VERDICT_UNKNOWN_APPROVAL;
    }
    a->payload = slice_of_bytes(out);
    return rc < 0 ? -1 : 0;
}
