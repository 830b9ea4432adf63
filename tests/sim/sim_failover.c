#include "tests/sim/sim_failover.h"

#include <stdio.h>

#include "consensus/peer/handshake.h"
#include "node/datadir/follow.h"
#include "node/datadir/recover_choice.h"
#include "tests/sim/copies/law.h"
#include "tests/sim/sim_check.h"
#include "tests/sim/sim_upgrade.h"

/* The simulated network has no generations, so the nodes stay down until no old frame is left. */
constexpr int DOWN_US = 4000000;

enum { GENERATION = 1, OLD_VOTER = SIM_NODES_MAX + 1, MEET_EVERY_US = 50000, MEETINGS = 200 };

struct host {
    struct florin_config config;
    struct survivor survivor;
    struct sim_disk *new_disk;
    struct disk new_files;
};

static void open_host(struct node *n, struct host *h, struct recover_other *other)
{
    const struct log_identity identity = {"sim", n->id};
    const struct machine_options options = node_machine_options(n);
    struct survivor *s = &h->survivor;
    struct store store;
    struct fault fault;

    h->config = (struct florin_config){.cluster_id = "sim", .node_id = n->id};
    h->new_disk = sim_disk_new();
    sim_disk_interface(h->new_disk, &h->new_files);
    *s = (struct survivor){&h->config, .verify_later = true, .disk = n->files,
                           .cluster_name = "sim"};
    sim_disk_crash(n->disk, random_next(&n->world->random));
    sim_disk_set_full(n->disk, false);
    sim_store_open(n->store, &store);
    if (log_open(&s->log, &n->files, &identity, NULL, NULL, &fault) != 0 ||
        machine_open(&s->machine, store, &options, &fault) != 0) {
        world_fail(n->world, "node %u does not open: %s", (unsigned)n->id, fault.text);
        return;
    }
    s->applied_index = machine_applied_index(s->machine);
    if (survivor_examine(s, &fault) != 0) {
        world_fail(n->world, "node %u is no survivor: %s", (unsigned)n->id, fault.text);
    }
    *other = (struct recover_other){.term = s->last_term, .index = s->last_index};
    snprintf(other->name, sizeof other->name, "%u", (unsigned)n->id);
}

/* False after a refusal, which only a short or a forked log may cause. */
static bool make_logs(struct world *w, struct host *hosts, const struct recover_options *o)
{
    const struct recover_other *best = choice_best(&hosts[0].survivor, o);
    struct host *lead = &hosts[best == NULL ? 0 : best - o->others];
    const struct configuration_member self = {lead->config.node_id, lead->survivor.address,
                                              MEMBER_VOTER};
    struct seed seed = survivor_seed(&lead->survivor);
    struct sim_disk *copy = sim_disk_new();
    struct disk shared;
    struct fault fault;

    seed.members = &self;
    seed.n_members = 1;
    seed.generation = GENERATION;
    seed.restoration = (struct restoration){.source = "sim"};
    sim_disk_interface(copy, &shared);
    int rc = follow_lead(&lead->survivor, o, seed, &lead->new_files, &shared, &fault);

    for (struct host *h = hosts; rc == 0 && h < hosts + w->n_nodes; h++) {
        sim_disk_crash(copy, random_next(&w->random));
        rc = h == lead ? 0 : follow_join(&h->survivor, &h->new_files, &shared, &fault);
    }
    sim_disk_free(copy);
    w->check->failover_index = lead->survivor.last_index + 1;
    world_say(w, "node %u leads a recovery: %s", (unsigned)self.id, rc == 0 ? "done" : fault.text);
    if (rc != 0 && strstr(fault.text, "too far behind") == NULL &&
        strstr(fault.text, "log differs") == NULL) {
        world_fail(w, "the recovery is refused: %s", fault.text);
    }
    return rc == 0;
}

static bool is_peer(void *context, uint64_t id)
{
    (void)context;
    (void)id;
    return true;
}

/* Whether a voter of generation 0 stops after a handshake with this node. Every release does so if
 * a later generation is proved to it. */
static bool fences(const struct node *n, struct lineage lineage, bool node_dials)
{
    const struct handshake_self old = {.id = OLD_VOTER, .is_peer = is_peer};
    const struct handshake_self own = {.id = n->id,
                                       .generation = lineage.generation,
                                       .standing = lineage.committed ? HANDSHAKE_COMMITTED
                                                                     : HANDSHAKE_TENTATIVE,
                                       .is_peer = is_peer};
    struct handshake ends[2];

    handshake_begin(&ends[0], HANDSHAKE_DIALLER, node_dials ? &own : &old,
                    node_dials ? old.id : own.id);
    handshake_begin(&ends[1], HANDSHAKE_ACCEPTOR, node_dials ? &old : &own, 0);
    for (int message = 0; message < 4 && ends[message % 2].out_len > 0; message++) {
        struct handshake *from = &ends[message % 2], *to = &ends[1 - message % 2];

        if (handshake_feed(to, from->out, from->out_len) == HANDSHAKE_OTHER_GENERATION &&
            to->self == &old) {
            return to->peer_generation <= GENERATION_MAX;
        }
    }
    return false;
}

/* Whether any node has applied the first entry of the new generation. */
static bool has_committed(const struct world *w)
{
    return w->check->n_indexes >= w->check->failover_index;
}

/* a: meetings left; b: a bit for each node that has fenced, and must do so after any crash. */
static void meet_old_voter(struct world *w, const struct event *e)
{
    uint64_t fenced = e->b;

    for (struct node *n = w->nodes; n < w->nodes + w->n_nodes; n++) {
        struct lineage lineage;
        struct fault fault;

        if (!node_awake(n) || lineage_read(&n->files, &lineage, &fault) != 0) {
            continue;
        }
        const char *owner = machine_reopening(n->machine)->cluster;
        bool knew = lineage.committed;

        if (lineage_observe(&n->files, &lineage, owner, &fault) != 0) {
            continue; /* a planted disk error */
        }
        bool does = fences(n, lineage, e->a % 2 == 0);

        if (does && !has_committed(w)) {
            world_fail(w, "node %u fences before its generation has committed", (unsigned)n->id);
        }
        if (!does &&
            (generation_of(slice_of(owner)) == lineage.generation || (fenced >> n->id & 1))) {
            world_fail(w, "node %u lets a replaced voter run", (unsigned)n->id);
        }
        fenced |= (uint64_t)(does && !knew) << n->id; /* a failed write may be visible too */
    }
    if (e->a > 0) {
        world_schedule(w, MEET_EVERY_US,
                       (struct event){.run = meet_old_voter, .a = e->a - 1, .b = fenced});
    }
}

static void recover(struct world *w, const struct event *e)
{
    struct host hosts[SIM_NODES_MAX];
    struct recover_options options = {.n_others = w->n_nodes};

    (void)e;
    for (unsigned i = 0; i < w->n_nodes; i++) {
        open_host(&w->nodes[i], &hosts[i], &options.others[i]);
    }
    bool done = !w->failed && make_logs(w, hosts, &options);

    if (done) { /* a generation has terms of its own */
        memset(w->check->leaders, 0, w->check->cap_leaders * sizeof *w->check->leaders);
        w->counts[COUNT_FAILOVER]++;
        world_schedule(w, 1, (struct event){.run = meet_old_voter, .a = MEETINGS});
    }
    for (unsigned i = 0; i < w->n_nodes; i++) {
        struct node *n = &w->nodes[i];

        survivor_close(&hosts[i].survivor);
        sim_disk_free(done ? n->disk : hosts[i].new_disk);
        if (done) {
            n->disk = hosts[i].new_disk;
            n->files = hosts[i].new_files;
            sim_disk_crash(n->disk, random_next(&w->random));
        }
        copies_excuse_member(n);
        n->retired = false;
        node_start(n);
    }
}

static void cut_power(struct world *w, const struct event *e)
{
    (void)e;
    if (upgrade_level(w) < FEATURE_LEVEL_4) {
        return;
    }
    for (unsigned i = 0; i < w->n_nodes; i++) {
        w->nodes[i].retired = true;
        node_end(&w->nodes[i], DEATH_POWER);
    }
    world_schedule(w, DOWN_US, (struct event){.run = recover});
}

void failover_start(struct world *w)
{
    if (!w->profile.members && w->profile.standby_distance_us == 0) {
        world_schedule(w, w->profile.trouble_us / 4 * 3, (struct event){.run = cut_power});
    }
}
