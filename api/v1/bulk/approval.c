/* Shows an approver the preview of a job that waits; handlers.h has the contract.
 *
 * The stored rows are previewed again, as the requester's. What has been paid since the request is
 * thus a notice for the approver. */
#include "api/v1/bulk/handlers.h"

#include "api/v1/bulk/job.h"
#include "statemachine/types/shard/shard.h"

static int preview_request(struct bulk *b, const struct decoded_approval *request)
{
    const struct command *c = &request->operation;
    struct bulk_start start;

    if (!bulk_start_decode(bulk_keep(b, c->payload), &start)) {
        return problem_set(&b->x->problem, PROBLEM_INTERNAL, "An approval is malformed.");
    }
    b->job = (struct bulk_job){bulk_keep(b, c->id),
                               start.order,
                               .attempt = start.attempt,
                               .seen_ms = c->until_ms,
                               .requester = bulk_keep(b, request->approval.requester),
                               .key = bulk_keep(b, request->approval.key),
                               .reason = bulk_keep(b, c->reason)};
    const int rc = bulk_load(b, 0, bulk_parts(&start.order)) != 0 ? -1 : bulk_preview(b);

    bulk_turn_to(b, SHARD_HOME);
    return rc;
}

int bulk_put_of_approval(struct exchange *x, const struct decoded_approval *request)
{
    if (x->who.role != ROLE_PLATFORM || !rights_grant(&x->who.rights, SCOPE_APPROVE)) {
        return 0;
    }
    struct bulk *b = bulk_new(x);
    const int rc = preview_request(b, request);

    if (rc == 0) {
        bulk_put_preview(b);
    }
    bulk_free(b);
    return rc;
}

int bulk_judge_approval(struct exchange *x, const struct decoded_approval *request)
{
    struct bulk *b = bulk_new(x);

    x->context = b;
    x->release = bulk_free;
    return preview_request(b, request) != 0
               ? -1
               : bulk_judge(b, value_text(value_get(x->tree.root, "seen")));
}
