/* The bounds of the checks that sim_progress.h lists:
 * - A healthy majority acknowledges a command at least every 2 s plus 20 election timeouts. That
 *   allows for split votes, and for the pauses between handovers.
 * - Without a new fault, the same majority goes through at most 8 terms, and at most 4 leadership
 *   transfers go to a node with a sick disk.
 * - A member that the majority needs waits for a snapshot from a node outside that majority for at
 *   most 3 s plus 2 election timeouts.
 * - A planned handover pauses commands for at most about 8 steps, where a step is a sync and a
 *   round trip. Members trail the leader by at most about 3 steps. A handover is not timed if the
 *   remaining majority needs a node that copies or catches up.
 * - A node that lacks entries which were committed 9 to 11 s ago reports that it is behind.
 *
 * The checks do not expect a leader with slow links to be replaced. That leader must go on
 * committing, but its answers may be late. */
#include "tests/sim/sim_progress.h"

#include <stdlib.h>
#include <sys/param.h>

#include "consensus/raft/driver_private.h"
#include "consensus/replica/replica_private.h"
#include "tests/sim/copies/law.h"
#include "tests/sim/sim_check.h"
#include "tests/sim/sim_net.h"

enum {
    LOOK_EVERY_US = 50000,
    PROBE_AFTER_US = 300000, /* without an acknowledgement */
    PROBE_PRINCIPAL = 1000,
    BOUND_US = 2000000, /* plus BOUND_TIMEOUTS election timeouts */
    BOUND_TIMEOUTS = 20,
    OUTSIDER_US = 500000,
    OUTSIDER_TIMEOUTS = 2,     /* to learn that the sender no longer leads */
    PATIENCE_MIN_US = 2000000, /* as in replica_standing.c */
    PATIENCE_TIMEOUTS = 3,
    TERMS_MAX = 8, /* for split votes, and handovers by sick nodes that won */
    SICK_TARGETS_MAX = 4,
    HANDOVER_STEPS = 8, /* each is a sync and a round trip */
    LAG_STEPS = 3,
    CHECKPOINT_WAIT_US = 100000, /* applying may wait for a checkpoint */
    FRAME_LATE_MAX_US = 5000000, /* on a link that is slow and then blocked */
};

struct probe {
    struct ticket *ticket; /* NULL: none open */
    uint64_t life, give_up_us;
};

struct progress {
    unsigned healthy;    /* bit i: nodes[i]; 0: no majority is healthy */
    unsigned recovering; /* they need a copy or a held log, and have not caught up since */
    unsigned replaying;  /* those, and nodes that have stored their backlog but still apply it */
    uint64_t waits_since_us; /* for an acknowledgement by one of these nodes */
    uint64_t n_indexes;      /* committed at the previous look */
    struct probe probes[SIM_NODES_MAX];

    unsigned held_up; /* a majority of which a member waits for an outsider; or 0 */
    uint64_t held_up_since_us;

    uint64_t steady_since_us;
    uint64_t steady_term; /* which must last; 0: none */

    uint64_t first_term; /* since the healthy majority or the faults last changed; 0: not noted */

    unsigned sick_targets; /* transfers to a sick disk since then */

    struct handover {
        uint64_t term;     /* that is to end by plan; 0: none */
        uint64_t began_us; /* 0: no transfer has begun */
        bool elected;
    } handover;
};

static uint64_t timeout_us(const struct world *w)
{
    return w->profile.election_timeout_ms * UINT64_C(1000);
}

static uint64_t bound_us(const struct world *w)
{
    return BOUND_US + BOUND_TIMEOUTS * timeout_us(w);
}

static bool has(unsigned nodes, uint64_t id)
{
    return (nodes >> (id - 1) & 1) != 0;
}

/* ---- who is healthy ---- */

/* A transfer of state fails by chance, so it has no bound. A copied state may be ahead of the
 * node's log, and a leader that does not hold its log may have cut the entries in between. */
static bool needs_snapshot(const struct world *w, const struct node *n)
{
    const uint64_t next = MIN(n->applied, driver_last_index(replica_driver(n->replica))) + 1;

    for (unsigned i = 0; i < w->n_nodes; i++) {
        if (w->nodes[i].up && replica_driver(w->nodes[i].replica)->first_index > next) {
            return true;
        }
    }
    return n->fetching;
}

/* A backlog above this can take half of the bound. Some profiles send one entry a round trip. */
static uint64_t far_entries(const struct world *w)
{
    constexpr int FAR_ENTRIES = 200;
    const struct profile *p = &w->profile;
    const uint64_t round_trips = bound_us(w) / 2 / (2 * p->net_max_us + p->disk_max_us + 1);

    return MIN(MAX(FAR_ENTRIES, p->trailing), round_trips * p->inflight);
}

static void note_recovering(struct world *w, const struct node *n)
{
    const unsigned bit = 1u << (n->id - 1);

    if (!n->up) {
        return;
    }
    const uint64_t has_index = driver_applicable(replica_driver(n->replica));
    const bool is_far = has_index + far_entries(w) < w->check->n_indexes;

    if (needs_snapshot(w, n) || is_far) {
        w->progress->recovering |= bit;
    } else if (has_index >= w->check->n_indexes) {
        w->progress->recovering &= ~bit;
    }
    if (n->applied >= w->check->n_indexes) {
        w->progress->replaying &= ~bit;
    }
    w->progress->replaying |= w->progress->recovering;
}

/* The speed of the disk is judged apart. */
static bool runs_well(const struct world *w, const struct node *n)
{
    return node_awake(n) && !n->stopping && n->short_until_us <= w->now_us &&
           check_is_member(w->check, n->id);
}

static bool connected(struct world *w, unsigned nodes)
{
    for (uint64_t from = 1; from <= w->n_nodes; from++) {
        for (uint64_t to = 1; to <= w->n_nodes; to++) {
            if (from != to && has(nodes, from) && has(nodes, to) && !net_sound(w, from, to)) {
                return false;
            }
        }
    }
    return true;
}

/* During a change of members, nodes disagree about the voters. `voters` has each node's opinion.
 * A new member with an empty log has none, and is no majority when only such nodes run. */
static bool is_majority(const struct world *w, unsigned nodes, const unsigned *voters)
{
    unsigned known = 0;

    for (unsigned i = 0; i < w->n_nodes; i++) {
        if (2 * __builtin_popcount(nodes & voters[i]) <= __builtin_popcount(voters[i]) &&
            voters[i] != 0) {
            return false;
        }
        known |= voters[i];
    }
    return known != 0;
}

static unsigned voters_of(const struct node *n)
{
    struct cluster_status s = {0};
    unsigned voters = 0;

    driver_status(replica_driver(n->replica), &s);
    for (uint32_t i = 0; i < s.n_members; i++) {
        voters |= (unsigned)(s.members[i].role == MEMBER_VOTER) << (s.members[i].id - 1);
    }
    return voters;
}

/* The largest set of healthy nodes that is a majority without the `excluded` ones, or 0. */
static unsigned healthy_majority(struct world *w, unsigned excluded)
{
    unsigned voters[SIM_NODES_MAX] = {0};
    unsigned sound = 0, best = 0;

    for (unsigned i = 0; i < w->n_nodes; i++) {
        const struct node *n = &w->nodes[i];

        voters[i] = n->up && check_is_member(w->check, n->id) ? voters_of(n) : 0;
        sound |=
            (unsigned)(runs_well(w, n) && !has(excluded, n->id) && n->slow_until_us <= w->now_us)
            << i;
    }
    for (unsigned nodes = sound; nodes != 0; nodes = (nodes - 1) & sound) {
        if (__builtin_popcount(nodes) > __builtin_popcount(best) && is_majority(w, nodes, voters) &&
            connected(w, nodes)) {
            best = nodes;
        }
    }
    return best;
}

/* ---- commands commit ---- */

void progress_acknowledged(struct world *w, const struct node *n)
{
    struct progress *p = w->progress;

    if (has(p->healthy, n->id)) {
        p->waits_since_us = w->now_us;
    }
    if (p->handover.elected && n->up && driver_is_leader(replica_driver(n->replica))) {
        w->counts[COUNT_TIMED_HANDOVER]++;
        p->handover = (struct handover){0};
    }
}

/* The command is valid at every feature level and moves no money. */
static void send_probe(struct world *w, struct node *n, struct probe *probe)
{
    const struct command c = {COMMAND_CURRENCY_CREATE, .origin = random_next(&w->random),
                              .name = slice_of("XTS")};
    const unsigned timeout_ms = 4 * w->profile.election_timeout_ms;
    struct ticket *t = ticket_new(TICKET_COMMANDS);
    struct bytes encoded = {0};

    command_encode(&c, &encoded);
    frame_append(&t->in, encoded.base, encoded.len);
    bytes_release(&encoded);
    t->n_commands = 1;
    t->principal = PROBE_PRINCIPAL;
    t->urgent = t->exempt = true;
    if (gate_hand_in(n->gate, t, timeout_ms) == RESULT_OK) {
        *probe = (struct probe){t, n->life, w->now_us + timeout_ms * UINT64_C(1000)};
    } else {
        ticket_release(t);
    }
}

static void tend_probe(struct world *w, struct node *n)
{
    struct progress *p = w->progress;
    struct probe *probe = &p->probes[n->id - 1];

    if (probe->ticket != NULL && (probe->life != n->life || ticket_is_done(probe->ticket) ||
                                  w->now_us >= probe->give_up_us)) {
        if (probe->life == n->life && ticket_give_up(probe->ticket) == RESULT_OK) {
            progress_acknowledged(w, n);
        }
        ticket_release(probe->ticket);
        probe->ticket = NULL;
    }
    const bool is_idle = has(p->healthy, n->id) && w->now_us - p->waits_since_us > PROBE_AFTER_US;

    if (probe->ticket == NULL && (is_idle || has(p->held_up, n->id))) {
        send_probe(w, n, probe);
    }
}

static const struct node *newest_leader(const struct world *w)
{
    const struct node *leader = NULL;
    uint64_t term = 0;

    for (unsigned i = 0; i < w->n_nodes; i++) {
        const struct driver *d = w->nodes[i].up ? replica_driver(w->nodes[i].replica) : NULL;

        if (d != NULL && driver_is_leader(d) && driver_term(d) > term) {
            leader = &w->nodes[i];
            term = driver_term(d);
        }
    }
    return leader;
}

static void check_commits(struct world *w)
{
    struct progress *p = w->progress;
    const unsigned healthy = healthy_majority(w, p->recovering);
    const struct node *leader = newest_leader(w);
    /* A leader behind slow links keeps its term. It must commit, but its answers may come late. */
    const bool commits_slowly =
        leader != NULL && net_is_slow(w, leader->id) && w->check->n_indexes > p->n_indexes;

    if (healthy == 0 || healthy != p->healthy || commits_slowly) {
        p->waits_since_us = w->now_us;
    }
    p->first_term = healthy == p->healthy ? p->first_term : 0;
    p->healthy = healthy;
    p->n_indexes = w->check->n_indexes;
    for (unsigned i = 0; i < w->n_nodes; i++) {
        tend_probe(w, &w->nodes[i]);
    }
    if (w->now_us - p->waits_since_us > bound_us(w)) {
        world_fail(w, "no progress: a healthy majority (mask %#x) acknowledges nothing for %.1f s",
                   healthy, (double)bound_us(w) / 1e6);
    }
}

/* ---- nobody waits for an outsider ---- */

static bool waits_for_outsider(const struct world *w, unsigned nodes)
{
    for (const struct node *n = w->nodes; n < w->nodes + w->n_nodes; n++) {
        if (has(nodes, n->id) && copies_has_waited_enough(n) && !has(nodes, n->fetch_peer)) {
            return true;
        }
    }
    return false;
}

/* Here a node that needs a copy counts as healthy. The copy has no bound, but while nothing
 * commits, it must not wait longer than its due for a node outside the majority. */
static void check_outsiders(struct world *w)
{
    struct progress *p = w->progress;
    const uint64_t limit_us = OUTSIDER_US + OUTSIDER_TIMEOUTS * timeout_us(w);
    const struct node *leader = newest_leader(w);
    unsigned nodes = p->healthy == 0 ? healthy_majority(w, 0) : 0;

    if ((leader != NULL && !has(nodes, leader->id)) || !waits_for_outsider(w, nodes)) {
        nodes = 0;
    }
    if (nodes == 0 || nodes != p->held_up || w->check->n_indexes > p->n_indexes) {
        p->held_up_since_us = w->now_us;
    }
    p->held_up = nodes;
    if (w->now_us - p->held_up_since_us > limit_us) {
        world_fail(w, "a healthy majority (mask %#x) waits for a node outside it for %.1f s", nodes,
                   (double)limit_us / 1e6);
    }
}

/* ---- the leader stays ---- */

static void unsteady(struct world *w)
{
    w->progress->steady_since_us = w->now_us;
    w->progress->steady_term = 0;
}

/* Nothing is wrong, and the window in bytes lets every follower keep up. */
static bool is_well(const struct world *w)
{
    return w->progress->steady_term != 0 && w->nodes[0].slow_until_us + BOUND_US <= w->now_us &&
           w->profile.inflight_bytes >= 32 * w->profile.group_bytes;
}

void progress_disturbed(struct world *w, bool planned)
{
    struct progress *p = w->progress;

    p->handover = (struct handover){.term = planned && is_well(w) ? p->steady_term : 0};
    p->first_term = 0;
    unsteady(w);
}

static bool is_steady(struct world *w)
{
    const struct profile *profile = &w->profile;
    const struct node *first = &w->nodes[0];

    if (profile->chaos || profile->members || profile->refuse_per_mille > 0) {
        return false;
    }
    for (const struct node *n = first; n < w->nodes + w->n_nodes; n++) {
        const bool slow = n->slow_until_us > w->now_us || first->slow_until_us > w->now_us;
        const bool alike = n->slow_until_us == first->slow_until_us && n->slow_us == first->slow_us;

        if (!runs_well(w, n) || (slow && !alike)) {
            return false;
        }
    }
    return (w->progress->recovering == 0 || w->progress->healthy != 0) &&
           connected(w, (1u << w->n_nodes) - 1);
}

static void check_leader_stays(struct world *w)
{
    struct progress *p = w->progress;
    const struct node *leader = newest_leader(w);
    const uint64_t term = leader == NULL ? 0 : driver_term(replica_driver(leader->replica));

    if (!is_steady(w) || (leader == NULL && p->steady_term == 0)) {
        unsteady(w);
    } else if (p->steady_term != 0 && term != p->steady_term) {
        world_fail(w, "the leader of term %llu is lost, although no node is worse than the others",
                   (unsigned long long)p->steady_term);
    } else if (w->now_us - p->steady_since_us > BOUND_US + 4 * timeout_us(w)) {
        p->steady_term = term;
    }
}

/* ---- terms are few ---- */

/* Lost frames and changes of members cause elections of their own. */
static void check_terms(struct world *w)
{
    struct progress *p = w->progress;
    uint64_t term = 0;

    if (w->profile.chaos || w->profile.members) {
        return;
    }
    for (const struct node *n = w->nodes; n < w->nodes + w->n_nodes; n++) {
        term = has(p->healthy, n->id) ? MAX(term, driver_term(replica_driver(n->replica))) : term;
    }
    p->sick_targets = p->first_term == 0 ? 0 : p->sick_targets;
    p->first_term = p->first_term == 0 ? term : p->first_term;
    if (term > p->first_term + TERMS_MAX) {
        world_fail(w, "a healthy majority (mask %#x) went from term %llu to %llu", p->healthy,
                   (unsigned long long)p->first_term, (unsigned long long)term);
    }
}

/* A leader that reaches a healthy majority has better successors than a node with a sick disk. */
static void check_target(struct world *w, const struct node *leader, uint64_t target)
{
    struct progress *p = w->progress;

    if (p->first_term != 0 && w->nodes[target - 1].slow_until_us > w->now_us &&
        connected(w, p->healthy | 1u << (leader->id - 1)) && ++p->sick_targets > SICK_TARGETS_MAX) {
        world_fail(w, "node %u keeps handing over to a sick node, beside a healthy majority",
                   (unsigned)leader->id);
    }
}

/* ---- handovers are short, and members keep up ---- */

static uint64_t step_us(const struct world *w)
{
    return w->profile.disk_max_us + 2 * (w->profile.net_max_us + w->profile.loop_max_us);
}

static uint64_t slack_us(const struct world *w)
{
    return w->profile.heartbeat_ms * UINT64_C(1000) + CHECKPOINT_WAIT_US;
}

void progress_pumped(struct world *w, struct node *n)
{
    struct progress *p = w->progress;
    struct handover *h = &p->handover;
    const struct driver *d = replica_driver(n->replica);

    if (driver_transferring(d) && driver_transferee(d) != n->seen.transferee) {
        check_target(w, n, driver_transferee(d));
    }
    if (h->term == 0 || !driver_is_leader(d)) {
        return;
    }
    if (driver_transferring(d) && has(p->recovering, driver_transferee(d))) {
        *h = (struct handover){0};
        return;
    }
    if (h->began_us == 0 && driver_transferring(d)) {
        h->began_us = w->now_us;
    }
    if (h->began_us != 0 && driver_term(d) > h->term) {
        h->elected = true;
        tend_probe(w, n);
        if (h->elected && p->probes[n->id - 1].ticket == NULL) {
            send_probe(w, n, &p->probes[n->id - 1]);
        }
    }
}

static void check_handover(struct world *w)
{
    struct handover *h = &w->progress->handover;
    const uint64_t limit_us = HANDOVER_STEPS * step_us(w) + slack_us(w);

    /* The old leader has stopped, and its successor needs a node that copies or catches up. */
    if (w->progress->healthy == 0 && w->progress->recovering != 0) {
        *h = (struct handover){0};
    }
    if (h->began_us != 0 && w->now_us - h->began_us > limit_us) {
        world_fail(w, "a planned handover pauses commands for over %.3f s", (double)limit_us / 1e6);
    }
}

static void check_lag(struct world *w, const struct node *n)
{
    const uint64_t limit_us =
        LAG_STEPS * (step_us(w) + 2 * w->profile.standby_distance_us) + slack_us(w);

    if (is_well(w) && !has(w->progress->replaying, n->id) && n->applied < w->check->n_indexes &&
        w->now_us - w->check->indexes[n->applied].at_us > limit_us) {
        world_fail(w, "the healthy node %u lags by over %.3f s", (unsigned)n->id,
                   (double)limit_us / 1e6);
    }
}

/* ---- a node knows that it is behind ---- */

/* A node learns the age of frames only from the next probe. It may trust late frames, and those
 * that waited for the end of its pause, for its patience. The factor of two covers drifting clocks
 * and deposed leaders. */
static void check_fresh(struct world *w, const struct node *n)
{
    const uint64_t trust_us = 2 * MAX(PATIENCE_MIN_US, PATIENCE_TIMEOUTS * timeout_us(w));

    if (!n->up || n->applied >= w->check->n_indexes || gate_is_behind(n->gate, 0) ||
        w->now_us < n->paused_until_us + trust_us) {
        return;
    }
    const uint64_t age_us = w->now_us - w->check->indexes[n->applied].at_us;

    if (age_us > trust_us + FRAME_LATE_MAX_US) {
        world_fail(w, "node %u is not behind, but lacks entry %llu, committed %.1f s ago",
                   (unsigned)n->id, (unsigned long long)n->applied + 1, (double)age_us / 1e6);
    }
}

/* ---- all of them ---- */

static void look(struct world *w, const struct event *e)
{
    if (w->calm) {
        return;
    }
    for (unsigned i = 0; i < w->n_nodes; i++) {
        note_recovering(w, &w->nodes[i]);
    }
    check_outsiders(w);
    check_commits(w);
    check_leader_stays(w);
    check_terms(w);
    check_handover(w);
    for (unsigned i = 0; i < w->n_nodes; i++) {
        check_fresh(w, &w->nodes[i]);
        check_lag(w, &w->nodes[i]);
    }
    world_schedule(w, LOOK_EVERY_US, *e);
}

void progress_start(struct world *w)
{
    w->progress = calloc(1, sizeof *w->progress);
    if (w->progress == NULL) {
        abort();
    }
    world_schedule(w, LOOK_EVERY_US, (struct event){.run = look});
}

void progress_free(struct world *w)
{
    for (unsigned i = 0; i < SIM_NODES_MAX; i++) {
        if (w->progress->probes[i].ticket != NULL) {
            ticket_release(w->progress->probes[i].ticket);
        }
    }
    free(w->progress);
}
