/* The driver's assertions that span more than one of its files: what an event needs before the core
 * takes it, what every event leaves, and what a message needs before it is sent.
 *
 * A failed assertion ends the node, also in production. So each one is about what this node has
 * decided or written. What a peer has sent is judged in driver_guard.c, and is refused there. */
#include "consensus/raft/driver_private.h"

#include <assert.h>

bool driver_vote_is_durable(const struct driver *d)
{
    return d->durable_term == driver_term(d) && d->durable_vote == raft_voted_for(&d->raft);
}

bool driver_is_committed_and_stored(const struct driver *d, uint64_t index)
{
    return index <= d->commit && index <= d->raft.last_stored;
}

static void check_submit(const struct driver *d, const struct raft_entry *entry)
{
    assert(driver_is_leader(d) && !driver_transferring(d));
    assert(entry->term == driver_term(d));
    if (entry->type == RAFT_CHANGE) { /* driver_members.c has the reason */
        assert(d->commit >= d->led_from);
        assert(driver_change(d) == 0);
    }
}

/* The core acknowledges the entry next, so the write that holds it must have ended. */
static void check_persisted(const struct driver *d, uint64_t index)
{
    const struct cache_entry *entry = cache_get(d->cache, index);

    assert(entry != NULL && entry->write <= d->durable);
    assert(index > d->raft.last_stored);
}

void driver_check_event(const struct driver *d, const struct raft_event *event)
{
    switch (event->type) {
    case RAFT_SUBMIT:
        check_submit(d, event->submit.entries);
        break;
    case RAFT_PERSISTED_ENTRIES:
        check_persisted(d, event->persisted_entries.index);
        break;
    case RAFT_TIMEOUT:
        assert(driver_is_leader(d) || driver_vote_is_durable(d));
        break;
    case RAFT_TRANSFER:
        assert(driver_is_leader(d) && event->transfer.server_id != d->options.id);
        break;
    case RAFT_CONFIGURATION:
        assert(event->configuration.index != 0);
        break;
    default:
        break;
    }
}

void driver_check_state(struct driver *d)
{
    assert(driver_term(d) >= d->checked.term);
    assert(d->commit >= d->checked.commit);
    assert(d->durable_term <= driver_term(d));
    assert(d->durable <= d->submitted && d->vote_write <= d->submitted);
    assert(d->vote_write > d->durable || driver_vote_is_durable(d));
    assert((d->out_first == NULL) == (d->n_out == 0));
    assert(d->install != INSTALL_FETCHING || !d->install_orphaned);
    assert(!d->hurried || d->hurried_tries < HURRIED_TRIES);
    d->checked.term = driver_term(d);
    d->checked.commit = d->commit;
}

void driver_check_outgoing(const struct driver *d, const struct raft_message *m)
{
    const struct raft_request_vote_result *vote = &m->request_vote_result;

    if (m->type != RAFT_REQUEST_VOTE_RESULT) {
        return;
    }
    if (vote->vote_granted) {
        assert(vote->pre_vote || raft_voted_for(&d->raft) == m->server_id);
    } else {
        assert(vote->term >= driver_term(d)); /* the candidate must learn of this node's term */
    }
}
