#include "tests/sim/copies/law.h"

#include <sys/param.h>

#include "consensus/raft/driver_private.h"
#include "tests/sim/sim_net.h"

enum {
    LOOK_EVERY_US = 50000,
    IN_TOUCH_US = 4000000, /* three reports by the slowest clock */
    STUCK_US = 1000000,
};

static void excuse(struct node *member, const struct node *holder)
{
    member->copies.owed[holder->id - 1] = false;
    member->copies.apart_us[holder->id - 1] = member->world->now_us;
}

void copies_excuse_member(struct node *member)
{
    for (unsigned i = 0; i < member->world->n_nodes; i++) {
        excuse(member, &member->world->nodes[i]);
    }
    member->copies.index = 0;
}

void copies_excuse_holder(const struct node *holder)
{
    for (unsigned i = 0; i < holder->world->n_nodes; i++) {
        excuse(&holder->world->nodes[i], holder);
    }
}

void copies_begun(struct node *member, const struct node *leader, uint64_t index)
{
    struct copy_account *c = &member->copies;
    const uint64_t term = driver_term(replica_driver(member->replica));

    if (c->owed[leader->id - 1]) {
        world_fail(member->world, "node %u needs %s, although node %u had room to hold its log",
                   (unsigned)member->id,
                   c->index == 0     ? "a copy"
                   : c->term == term ? "a second copy"
                                     : "a second copy after an election",
                   (unsigned)leader->id);
    }
    copies_excuse_member(member);
    c->index = c->offered = index;
    c->term = term;
}

bool copies_has_waited_enough(const struct node *member)
{
    return member->fetch_idle_us / 1000 >=
           MAX(member->fetch_ran_us / 1000, member->world->profile.election_timeout_ms);
}

static void look_at_member(struct world *w, struct node *n)
{
    struct copy_account *c = &n->copies;

    if (!n->up) {
        return;
    }
    const struct driver *d = replica_driver(n->replica);
    const uint64_t work = d->raft.last_stored + n->fetch_steps;

    c->advanced_us = work > c->work ? w->now_us : c->advanced_us;
    c->work = work;
    if (!n->fetching && driver_snapshot_index(d) > c->index) {
        c->index = 0;
    }
}

static void look_at_pair(struct world *w, struct node *member, const struct node *holder)
{
    struct copy_account *c = &member->copies;
    const bool ample = w->profile.hold_bytes == HOLD_AMPLE_BYTES;
    const bool in_touch = node_awake(member) && node_awake(holder) &&
                          net_sound(w, member->id, holder->id) &&
                          net_sound(w, holder->id, member->id);

    if (!ample && (!in_touch || w->now_us - c->advanced_us > STUCK_US)) {
        excuse(member, holder);
        return;
    }
    if (holder->up && !roster_lists(&replica_driver(holder->replica)->roster, member->id)) {
        excuse(member, holder);
        return;
    }
    const struct driver *d = in_touch ? replica_driver(member->replica) : NULL;
    const uint64_t has =
        d == NULL ? 0 : MAX(c->index, ample ? driver_snapshot_index(d) : driver_applicable(d));

    if (!in_touch || has < c->offered ||
        replica_driver(holder->replica)->first_index > MAX(has, 1)) {
        c->apart_us[holder->id - 1] = w->now_us;
    } else if (w->now_us - c->apart_us[holder->id - 1] > IN_TOUCH_US) {
        w->counts[COUNT_HELD_COPY] += member->fetching && !c->owed[holder->id - 1];
        c->owed[holder->id - 1] = true;
    }
}

static void look(struct world *w, const struct event *e)
{
    for (struct node *member = w->nodes; member < w->nodes + w->n_nodes; member++) {
        look_at_member(w, member);
        for (const struct node *holder = w->nodes; holder < w->nodes + w->n_nodes; holder++) {
            if (holder != member) {
                look_at_pair(w, member, holder);
            }
        }
    }
    world_schedule(w, LOOK_EVERY_US, *e);
}

void copies_start(struct world *w)
{
    world_schedule(w, LOOK_EVERY_US, (struct event){.run = look});
}
