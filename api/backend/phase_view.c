/* Holds this node's view of the phase of a reopening; phase_view.h has the contract.
 *
 * A restore loses the last transactions, so a restored cluster starts closed. It then refuses
 * providers and gateways until an operator lets them resend, or
 * opens the cluster. Their requests all check the phase, so the node keeps it in atomics, and
 * reading it needs no query and no quorum. A node that is closed locally counts as closed whatever
 * phase it has applied.
 *
 * The generation that a restore or recovery begins (statemachine/base/generation.h) is tentative
 * until this node knows that the generation has committed an entry. Until then the node does not
 * name its generation to other shards, because a shard that learns of a later generation may fence
 * itself. Nor does the node serve its log, because an archiver that saw the new generation would
 * leave the old one. */
#include "api/backend/phase_view.h"

#include "api/metrics/metrics_private.h"

enum cluster_phase phase_view_now(const struct phase_view *view)
{
    if (view == NULL) {
        return CLUSTER_OPEN;
    }
    return view->closed_locally ? CLUSTER_CLOSED : view->applied;
}

bool phase_view_is_tentative(const struct phase_view *view)
{
    return view != NULL && view->tentative;
}

void phase_view_write_metrics(const struct phase_view *view, struct bytes *out)
{
    metrics_one(out, "florin_cluster_phase", "gauge",
                "After a restore: 1 while closed, 2 while taking resent transactions. Otherwise 0.",
                phase_view_now(view));
}
