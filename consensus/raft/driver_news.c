/* What this node has heard of its cluster's commit index, whether or not it has those entries.
 *
 * A follower notes the commit index in each AppendEntries of the current leader, and when the
 * message arrived. replica_standing.c uses that to judge whether the node is behind. The follower
 * also notes how long the leader has had an uncommitted entry. It can then replace a leader that a
 * partition has left with too few followers (driver_lead.c). */
#include "consensus/raft/driver_private.h"

#include <sys/param.h>

/* Returns an upper bound on the entries that earlier leaders have committed, or UINT64_MAX if this
 * message shows none. A new leader's commit index is no such bound, because the leader may not know
 * yet how much of its log is committed. Two kinds of message show a bound: one that reaches into
 * the leader's own term, and a heartbeat at the commit index, which a leader sends only once that
 * index covers all earlier terms (driver_send.c). */
static uint64_t inherited_bound(const struct driver *d, const struct raft_append_entries *m)
{
    uint64_t last_term = m->n_entries > 0 ? m->entries[m->n_entries - 1].term : m->prev_log_term;
    bool at_commit = m->n_entries == 0 && m->prev_log_index == m->leader_commit;

    return last_term == m->term || at_commit || MUTANT(&d->options, MUTANT_FIRST_MESSAGE)
               ? m->prev_log_index + m->n_entries
               : UINT64_MAX;
}

/* Only an entry of the leader's own term counts, because a leader commits no other by counting
 * replicas. Time in which the leader was not heard does not count either: it may have committed. */
static void note_stored_ahead(struct driver *d, uint64_t leader_commit)
{
    const struct cache_entry *stored = cache_get(d->cache, d->raft.last_stored);

    if (stored == NULL || stored->term != driver_term(d) || d->raft.last_stored <= leader_commit) {
        d->stored_ahead_since_ms = 0;
    } else if (d->stored_ahead_since_ms == 0 ||
               d->now_ms - d->leader_heard_ms > d->options.election_timeout_ms) {
        d->stored_ahead_since_ms = d->now_ms;
    }
}

void driver_note_append(struct driver *d, const struct raft_append_entries *m)
{
    if (m->term != driver_term(d)) {
        return; /* a late message from the same leader's earlier term */
    }
    if (m->term != d->leader_heard_term) {
        d->leader_heard_term = m->term;
        d->leader_inherited = UINT64_MAX;
        d->stored_ahead_since_ms = 0;
    }
    if (m->leader_commit > d->leader_commit) {
        d->stored_ahead_since_ms = 0;
    }
    note_stored_ahead(d, m->leader_commit);
    d->leader_inherited = MIN(d->leader_inherited, inherited_bound(d, m));
    d->leader_heard_ms = d->now_ms;
    d->leader_commit = m->leader_commit;
}

uint64_t driver_stored_ahead_ms(const struct driver *d)
{
    if (d->leader_heard_term != driver_term(d) || d->stored_ahead_since_ms == 0) {
        return 0;
    }
    return d->leader_heard_ms - d->stored_ahead_since_ms;
}

uint64_t driver_leader_commit(const struct driver *d)
{
    if (driver_is_leader(d)) {
        return d->commit;
    }
    return driver_leader(d) != 0 && d->install == INSTALL_NONE ? d->leader_commit : 0;
}

bool driver_commit_news(const struct driver *d, struct commit_news *news)
{
    if (driver_is_leader(d)) {
        *news = (struct commit_news){driver_term(d), d->now_ms, d->commit,
                                     MAX(d->commit, d->led_from - 1),
                                     driver_only_voter(d, &d->raft.configuration)};
        return true;
    }
    if (driver_leader(d) == 0 || d->leader_heard_term != driver_term(d)) {
        return false;
    }
    *news = (struct commit_news){driver_term(d), d->leader_heard_ms, d->leader_commit,
                                 MAX(d->leader_commit, d->leader_inherited), false};
    return true;
}
