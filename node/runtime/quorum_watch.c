/* Logs that this node has no leader, and why; quorum_watch.h has the contract.
 *
 * The line names one of three causes, each with its own remedy: this node cannot reach a majority
 * of the voters; it reaches a majority, but too few have connected back; or a majority is connected
 * both ways and still elects nobody.
 *
 * This is one node's view, so the rest of the cluster may be serving. The watch logs nothing while
 * the node is connected to a leader, even if that leader commits nothing. Nor does the watch log
 * while the node knows no voters, as when it waits to join. Once a loss has been logged, the return
 * of a leader is logged too. */
#include "node/runtime/quorum_watch.h"

#include <inttypes.h>
#include <stdio.h>

#include "node/runtime/node_private.h"

enum { LOOK_EVERY_MS = 1000, REPEAT_EVERY_MS = 60000, GRACE_ELECTION_TIMEOUTS = 3 };

struct voters {
    unsigned total, connected; /* including this node */
    unsigned both_ways;        /* the connected voters that have also connected to this node */
    bool leader_connected;
    char unreachable[STATUS_MEMBERS_MAX * sizeof ",18446744073709551615"];
};

static struct voters count_voters(const struct node *n, const struct cluster_status *status)
{
    struct voters v = {0};
    size_t len = 0;

    for (uint32_t i = 0; i < status->n_members; i++) {
        uint64_t id = status->members[i].id;
        bool connected = status->members[i].connected;

        v.leader_connected |= connected && id == status->leader_id;
        if (status->members[i].role != MEMBER_VOTER) {
            continue;
        }
        v.total++;
        if (connected) {
            v.connected++;
            v.both_ways += id == n->config.node_id || peer_links_has_inbound(n->links, id);
        } else {
            len += (size_t)snprintf(v.unreachable + len, sizeof v.unreachable - len, "%s%" PRIu64,
                                    len == 0 ? "" : ",", id);
        }
    }
    return v;
}

static void report_no_leader(struct reporter *reporter, const struct voters *v)
{
    if (v->both_ways > v->total / 2) {
        report(reporter, LEVEL_ERROR, "consensus",
               "no leader, although a majority of the voters is connected: requests get 503",
               "voters=%u connected=%u remedy=\"check the other voters for a frozen process or a "
               "stalled disk; raise election_timeout if they are only slow\"",
               v->total, v->connected);
        return;
    }
    if (v->connected > v->total / 2) {
        report(reporter, LEVEL_ERROR, "consensus",
               "no leader, because other voters have not connected to this node: requests get 503",
               "voters=%u connected=%u remedy=\"if this node's IP address has changed, wait for "
               "DNS caches to expire; otherwise check its member address and the firewall\"",
               v->total, v->both_ways);
        return;
    }
    report(reporter, LEVEL_ERROR, "consensus",
           "no quorum: this node cannot reach a majority of the voters, so requests get 503",
           "voters=%u connected=%u unreachable=%s remedy=\"start or reconnect the unreachable "
           "voters; if their data is lost, do not format them: see "
           "docs/operating/disaster-recovery.md\"",
           v->total, v->connected, v->unreachable);
}

void quorum_watch_look(struct node *n)
{
    struct quorum_watch *watch = &n->quorum;
    uint64_t now = node_now_ms(n);

    if (now < watch->look_at_ms || n->phase != PHASE_RUNNING) {
        return;
    }
    struct cluster_status status = {0};

    watch->look_at_ms = now + LOOK_EVERY_MS;
    driver_status(replica_driver(n->replica), &status);
    struct voters voters = count_voters(n, &status);

    /* A node that waits to join knows no voters. */
    if (voters.leader_connected || voters.total == 0) {
        if (watch->reported) {
            report(n->reporter, LEVEL_INFO, "consensus", "the cluster has a leader again",
                   "leader=%" PRIu64, status.leader_id);
        }
        watch->report_at_ms = 0;
        watch->reported = false;
    } else if (watch->report_at_ms == 0) {
        watch->report_at_ms =
            now + (uint64_t)GRACE_ELECTION_TIMEOUTS * n->config.election_timeout_ms;
    } else if (now >= watch->report_at_ms ||
               (watch->reported && voters.connected != watch->reported_connected)) {
        report_no_leader(n->reporter, &voters);
        watch->report_at_ms = now + REPEAT_EVERY_MS;
        watch->reported = true;
        watch->reported_connected = voters.connected;
    }
}
