#include "tests/failover/advice.h"

constexpr int ROUNDS_MAX = 40;

/* Whether the attempt has no majority that is in it or can still follow. */
static bool lacks_majority(const struct model *m, const struct world *w, unsigned shard,
                           unsigned attempt)
{
    unsigned left = 0;
    bool has_lead_log = false;
    node_set voters = voters_of(m, w, shard, attempt);

    each_node(n, voters)
    {
        has_lead_log |= w->hosts[n].attempt == attempt && w->hosts[n].progress != CLEANED;
    }
    each_node(n, voters)
    {
        union host h = w->hosts[n];

        left += !h.dead && (h.attempt == attempt || (has_lead_log && h.progress == PENDING));
    }
    return left * 2 <= set_size(voters);
}

/* The new voters are those of the attempt that has committed, or else of any that had a leader. */
static bool has_lost_majority(const struct model *m, const struct world *w, unsigned shard)
{
    unsigned known = known_attempt(w, hosts_of(m, shard));
    bool lost = known != 0 && lacks_majority(m, w, shard, known);

    each_node(n, known == 0 ? hosts_of(m, shard) : 0)
    {
        lost |=
            w->hosts[n].progress == HAD_LEADER && lacks_majority(m, w, shard, w->hosts[n].attempt);
    }
    return lost;
}

static node_set usable_standbys(const struct model *m, const struct world *w, unsigned shard)
{
    node_set usable = 0;

    each_node(n, hosts_of(m, shard))
    {
        usable |= (node_set)(!is_old_voter(m, n) && !w->hosts[n].dead && !w->hosts[n].damaged) << n;
    }
    return usable;
}

/* Changes the command line as the refusal says. False if the operator has come to an end. */
static bool heed(struct model *m, const struct world *w, const struct decision *d, struct choice *c)
{
    switch (d->refusal) {
    case REFUSAL_UNKNOWN_HOST:
    case REFUSAL_UNREADABLE:
        c->named &= ~c->silent & ~d->nodes;
        return true;
    case REFUSAL_UNFENCED:
        c->fenced |= d->nodes;
        return true;
    case REFUSAL_COMMITTED:
    case REFUSAL_UNPROVEN:
        c->undo = false;
        return true;
    case REFUSAL_INCOMPLETE:
    case REFUSAL_LEFTOVER:
        return false; /* the rest is done on the hosts that it names */
    default:
        break;
    }
    /* "If that generation has other hosts, name them." A damaged one would be refused again. */
    node_set others = 0;

    each_node(n, d->refused & ~d->reached & ~c->silent)
    {
        others |= (node_set)!w->hosts[n].damaged << n;
    }
    if (others != 0 && d->instead == 0) {
        c->named |= others;
        return true;
    }
    for (unsigned s = 0; s < m->layout.shards; s++) {
        if ((d->refused & hosts_of(m, s)) != 0 && (d->instead & hosts_of(m, s)) == 0) {
            require(m, has_lost_majority(m, w, s) || set_size(usable_standbys(m, w, s)) < 2,
                    "the advice is disaster recovery, without need");
            return false;
        }
    }
    c->named = (c->named & ~d->refused) | d->instead;
    return true;
}

static uint64_t *cache_slot(struct model *m, uint64_t hash)
{
    return &m->advised[hash >> (64 - ADVISED_BITS)];
}

/* Most paths soon join one that is known to end well. */
static void follow_advice(struct model *m, struct world w, struct choice c, int rounds_left)
{
    uint64_t hash = world_hash(&w, (uint64_t)c.undo << 16 | c.fenced << 8 | c.named);

    require(m, rounds_left > 0, "the advice leads in a circle");
    if (rounds_left == 0 || *cache_slot(m, hash) == hash) {
        return;
    }
    world_observe(m, &w);
    struct decision d = world_decide(m, &w, c);

    if (d.refusal != REFUSAL_NONE ? heed(m, &w, &d, &c)
                                  : d.step != STEP_NONE && world_step(m, &w, &d, d.nodes, 0)) {
        world_settle(m, &w);
        world_forget(m, &w);
        follow_advice(m, w, c, rounds_left - 1);
    }
    *cache_slot(m, hash) = hash;
}

/* The first run cancels the late steps, and the advice does not depend on what was fenced. */
static struct world at_rest(struct model *m, struct world w)
{
    for (unsigned n = 0; n < HOSTS_MAX; n++) {
        w.hosts[n].late = w.hosts[n].late_attempt = w.hosts[n].covered = 0;
    }
    w.excused = false;
    world_settle(m, &w);
    world_forget(m, &w);
    return w;
}

void check_advice(struct model *m, const struct world *start)
{
    const struct world rested = at_rest(m, *start), *w = &rested;
    uint64_t hash = world_hash(w, 0);

    if (*cache_slot(m, hash) == hash) {
        return;
    }
    *cache_slot(m, hash) = hash;
    node_set standbys = 0, sound = 0, dead = 0;
    unsigned attempts = m->layout.attempts;

    for (unsigned n = 0; n < host_count(m); n++) {
        standbys |= (node_set)!is_old_voter(m, n) << n;
        dead |= (node_set)w->hosts[n].dead << n;
        sound |= (node_set)(!w->hosts[n].dead && !w->hosts[n].damaged) << n;
    }
    m->layout.attempts = ATTEMPTS_MAX;
    for (node_set named = standbys; named != 0; named = (named - 1) & standbys) {
        bool applies = true;

        for (unsigned s = 0; s < m->layout.shards; s++) {
            node_set informed = 0;

            /* Someone must know of the switchover. */
            each_node(n, sound & hosts_of(m, s))
            {
                informed |= (node_set)!w->hosts[n].stale << n;
            }
            applies &= (named & usable_standbys(m, w, s)) != 0 && informed != 0;
        }
        for (int undo = 0; applies && undo <= 1; undo++) {
            follow_advice(m, *w, (struct choice){.undo = undo, .named = named, .silent = dead},
                          ROUNDS_MAX);
        }
    }
    m->layout.attempts = attempts;
}
