/* Checks the invariants that hold between any two calls of a replica.
 *
 * A replica keeps counts beside its lists of work, and a wrong count may do its harm only much
 * later. So every node asserts, after each pump, what it can check without walking a list
 * (replica_check). These assertions concern only the replica's own state, because a peer, a client
 * or a disk must not be able to end the process.
 *
 * The simulator also walks the lists (replica_invariants), so that a seed fails near the cause. It
 * checks that: no entry is applied unless it is committed and stored, or came with a
 * checkpoint; each piece of work is on the list that it names; the counts agree with the lists; and
 * a group of commands is open only in the term that this node leads. */
#include "consensus/replica/replica_invariants.h"

#include <assert.h>

#include "consensus/replica/replica_private.h"

static const char *check_work(const struct replica *r)
{
    uint64_t forwarded = 0;
    size_t forwarded_bytes = 0;

    for (enum work_place place = 0; place < WORK_PLACES; place++) {
        const struct work *previous = NULL;
        size_t n = 0;

        for (const struct work *w = r->places[place].first; w != NULL; w = w->next) {
            if (w->place != place || w->previous != previous) {
                return "work is not on the list that its place names";
            }
            forwarded += w->ticket == NULL;
            forwarded_bytes += w->ticket == NULL ? w->in.len : 0;
            previous = w;
            n++;
        }
        if (n != r->places[place].n || previous != r->places[place].last) {
            return "a list of work has the wrong length or end";
        }
    }
    if (forwarded != r->forwarded_now || forwarded_bytes != r->forwarded_bytes) {
        return "forwarded_now or forwarded_bytes differs from the lists";
    }
    return NULL;
}

/* The driver may lose its leadership before the replica's next pump notices that. So the groups are
 * checked against term_led, and not against the driver. */
static const char *check_groups(const struct replica *r)
{
    unsigned n = 0;
    size_t bytes = 0;

    for (const struct group *g = r->group_first; g != NULL; g = g->next) {
        if (r->term_led == 0 || g->term != r->term_led) {
            return "a group is open, but this node does not lead its term";
        }
        n++;
        bytes += g->bytes;
    }
    if (n != r->groups_open || bytes != r->open_bytes) {
        return "groups_open or open_bytes differs from the list";
    }
    return NULL;
}

const char *replica_invariants(const struct replica *r)
{
    /* A state from the disk or from a peer can be ahead of what the log knows to be committed. */
    if (r->applied > driver_applicable(r->driver) && r->applied > r->counters.checkpoint_index) {
        return "an entry is applied that is not both committed and stored";
    }
    const char *broken = check_work(r);

    return broken != NULL ? broken : check_groups(r);
}

void replica_check(struct replica *r)
{
    size_t works = 0;

    assert(r->applied >= r->checked.applied);
    assert((int64_t)(r->next_request - r->checked.next_request) >= 0); /* the numbers may wrap */
    r->checked.applied = r->applied;
    r->checked.next_request = r->next_request;

    for (enum work_place place = 0; place < WORK_PLACES; place++) {
        assert((r->places[place].first == NULL) == (r->places[place].n == 0));
        works += r->places[place].n;
    }
    assert(r->forwarded_now <= works);
    assert(r->forwarded_now > 0 || r->forwarded_bytes == 0);
    assert((r->group_first == NULL) == (r->groups_open == 0));
    assert(r->groups_open > 0 || (r->open_bytes == 0 && r->places[WORK_IN_LOG].n == 0));
    assert(r->transfer == NULL || r->transfer->place == WORK_READING);
    if (r->term_led == 0) {
        assert(r->groups_open == 0 && r->places[WORK_READING].n == 0);
    } else {
        assert(r->places[WORK_SENT].n == 0);
    }
}
