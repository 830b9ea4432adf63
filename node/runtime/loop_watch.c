/* Logs and counts the turns of the main loop that took so long that bets and heartbeats waited.
 *
 * Raft, apply and queries share the main loop, so one slow turn delays every request and can cost
 * the node its leadership. Clients see only latency. This watch names the node that caused it.
 *
 * Every turn of LOOP_BLOCKED_MS or more is counted, but at most one in ten seconds is logged. A
 * turn is measured only once it has ended, so a loop that hangs for good is not reported here.
 * Nothing is reported before the API has started. */
#include "node/runtime/loop_watch.h"

#include "api/metrics/metrics.h"
#include "node/runtime/node_private.h"

void loop_watch_look(struct node *n)
{
    struct loop_watch *w = &n->loop_watch;
    const uint64_t busy_ns = uv_hrtime() - uv_metrics_idle_time(&n->loop);
    const uint64_t turn_ms = w->busy_ns == 0 ? 0 : (busy_ns - w->busy_ns) / 1000000;

    w->busy_ns = busy_ns;
    if (n->api == NULL) {
        return;
    }
    struct metrics *metrics = api_server_metrics(n->api);

    if (n->binding.query_pauses != w->query_pauses) {
        w->query_pauses = n->binding.query_pauses;
        metrics_set_query_pauses(metrics, w->query_pauses);
    }
    if (turn_ms < LOOP_BLOCKED_MS) {
        return;
    }
    metrics_count_loop_blocked(metrics, turn_ms * 1000);
    if (node_now_ms(n) >= w->quiet_until_ms) {
        w->quiet_until_ms = node_now_ms(n) + LOOP_WATCH_LOG_EVERY_MS;
        report(n->reporter, LEVEL_WARN, "node",
               "the main loop was blocked: requests and heartbeats waited",
               "node=%llu blocked_ms=%llu remedy=\"check this node's disk latency, free memory "
               "and CPU\"",
               (unsigned long long)n->config.node_id, (unsigned long long)turn_ms);
    }
}
