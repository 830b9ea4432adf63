#include "tests/sim/sim.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "consensus/replica/replica_invariants.h"
#include "tests/sim/copies/law.h"
#include "tests/sim/sim_check.h"
#include "tests/sim/sim_client.h"
#include "tests/sim/sim_failover.h"
#include "tests/sim/sim_fault.h"
#include "tests/sim/sim_member.h"
#include "tests/sim/sim_net.h"
#include "tests/sim/sim_node.h"
#include "tests/sim/sim_progress.h"
#include "tests/sim/sim_upgrade.h"
#include "tests/sim/stories/stories.h"

/* After the trouble: by then there is a leader and all connections are back; by then every ticket
 * is answered; by then everybody has everything. */
enum { EXPECT_AFTER_US = 8000000, CLOSE_AFTER_US = 9000000, SETTLE_MAX_US = 40000000 };

/* ---- failure and trace ---- */

void world_fail(struct world *w, const char *format, ...)
{
    va_list arguments;

    if (w->failed) {
        return;
    }
    w->failed = true;
    va_start(arguments, format);
    vsnprintf(w->failure, sizeof w->failure, format, arguments);
    va_end(arguments);
    if (w->options.verbose) {
        check_say(w);
    }
    world_say(w, "FAILED: %s", w->failure);
}

void world_say(struct world *w, const char *format, ...)
{
    va_list arguments;

    if (!w->options.verbose) {
        return;
    }
    printf("%12.6f ", (double)w->now_us / 1e6);
    va_start(arguments, format);
    vprintf(format, arguments);
    va_end(arguments);
    printf("\n");
}

/* ---- the queue: a binary heap ---- */

static bool earlier(const struct event *a, const struct event *b)
{
    return a->at_us != b->at_us ? a->at_us < b->at_us : a->sequence < b->sequence;
}

static void push(struct world *w, const struct event *e)
{
    size_t i = w->n_events++;

    if (w->n_events > w->cap_events) {
        w->cap_events = w->cap_events == 0 ? 256 : w->cap_events * 2;
        w->heap = realloc(w->heap, w->cap_events * sizeof *w->heap);
        if (w->heap == NULL) {
            abort();
        }
    }
    while (i > 0 && earlier(e, &w->heap[(i - 1) / 2])) {
        w->heap[i] = w->heap[(i - 1) / 2];
        i = (i - 1) / 2;
    }
    w->heap[i] = *e;
}

static struct event pop(struct world *w)
{
    struct event first = w->heap[0];
    struct event last = w->heap[--w->n_events];
    size_t i = 0;

    for (;;) {
        size_t child = 2 * i + 1;
        if (child >= w->n_events) {
            break;
        }
        if (child + 1 < w->n_events && earlier(&w->heap[child + 1], &w->heap[child])) {
            child++;
        }
        if (!earlier(&w->heap[child], &last)) {
            break;
        }
        w->heap[i] = w->heap[child];
        i = child;
    }
    w->heap[i] = last;
    return first;
}

void world_schedule(struct world *w, uint64_t delay_us, struct event e)
{
    e.at_us = w->now_us + delay_us;
    e.sequence = ++w->next_sequence;
    e.life = e.node == NULL ? 0 : e.node->life;
    push(w, &e);
}

static void check_replicas(struct world *w)
{
    for (const struct node *n = w->nodes; n < w->nodes + w->n_nodes; n++) {
        const char *broken = n->up ? replica_invariants(n->replica) : NULL;

        if (broken != NULL) {
            world_fail(w, "node %u: %s", (unsigned)n->id, broken);
        }
    }
}

/* Runs events up to a time. */
static void run_until(struct world *w, uint64_t until_us)
{
    while (!w->failed && w->n_events > 0 && w->heap[0].at_us <= until_us) {
        struct event e = pop(w);
        w->now_us = e.at_us;
        if (e.node != NULL && (!e.node->up || e.node->life != e.life)) {
            free(e.data);
            continue;
        }
        if (e.node != NULL && e.node->paused_until_us > w->now_us) {
            e.at_us = e.node->paused_until_us;
            e.sequence = ++w->next_sequence; /* their order stays */
            push(w, &e);
            continue;
        }
        w->events_run++;
        w->hash = mix(w->hash, e.at_us);
        e.run(w, &e);
        check_replicas(w);
        free(e.data);
    }
    if (!w->failed) {
        w->now_us = until_us;
    }
}

/* ---- one seed ---- */

/* Few faults that last long, so that a healthy majority has time to miss its bound. */
static void draw_long_sickness(struct world *w)
{
    struct profile *p = &w->profile;

    p->sick_max_us = 40000000;
    p->fault_every_us = random_between(&w->random, 5000000, 15000000);
    p->faults &= (unsigned)random_below(&w->random, 1u << FAULT_KINDS);
    p->faults &= (unsigned)random_below(&w->random, 1u << FAULT_KINDS);
    p->faults |=
        1u << FAULT_SICK_DISK | 1u << random_between(&w->random, FAULT_SICK_DISK, FAULT_SLOW_LINKS);
    if (random_chance(&w->random, 500)) {
        p->chaos = p->members = false;
        p->refuse_per_mille = 0;
    }
}

/* Leaders hand over, and their successors fall sick for long. Five voters can spare both. */
static void draw_sick_successors(struct world *w)
{
    struct profile *p = &w->profile;

    world_say(w, "this run has sick successors");
    p->n_nodes = random_chance(&w->random, 800) ? 5 : 3;
    p->trouble_us = 30000000;
    p->sick_max_us = 60000000;
    /* Fast commits keep the window small. A hung leader fills it, and its followers' logs tie. */
    p->net_max_us = p->net_min_us = 100;
    p->disk_min_us = 200;
    p->disk_max_us = 1000;
    p->group_window = 2;
    p->election_timeout_ms = 300; /* the bound of progress is then 8 s */
    p->heartbeat_ms = 50;
    p->think_max_us = 200000;
    p->fault_gap_us = 10000000;
    p->fault_every_us = 500000;
    p->faults = 1u << FAULT_SICK_DISK;
    p->faults |= random_chance(&w->random, 300) ? 1u << FAULT_STOP | 1u << FAULT_TRANSFER : 0;
    p->aimed_per_mille = 900;
    p->chaos = p->members = false;
    p->refuse_per_mille = 0;
}

/* An ordinary day: busy clients, a distant standby, and nothing worse than planned handovers. */
static void draw_healthy(struct world *w)
{
    struct random *r = &w->random;
    struct profile *p = &w->profile;

    world_say(w, "this is a healthy run");
    p->n_nodes = 4;
    p->standby_distance_us = random_between(r, 5000, 125000);
    p->trouble_us = 16000000;
    p->n_clients = 12;
    p->think_max_us = random_between(r, 20000, 200000);
    p->net_max_us = p->net_min_us + random_below(r, 1000);
    p->disk_min_us = random_between(r, 1000, 20000);
    p->disk_max_us = p->disk_min_us + random_below(r, p->disk_min_us / 4);
    p->election_timeout_ms = p->standby_distance_us > 50000 ? 1000 : 500;
    p->heartbeat_ms = p->election_timeout_ms / 10;
    p->inflight = (unsigned)random_between(r, 1, 16);
    p->inflight_bytes = 1 << 20;
    p->trailing = 2000;
    p->cache_bytes = 1 << 20;
    p->fault_gap_us = 2500000 + 4000 * p->election_timeout_ms; /* until the leader is steady */
    p->fault_every_us = 200000;
    p->faults = 1u << FAULT_TRANSFER | 1u << FAULT_STOP;
    p->chaos = p->members = false;
    p->refuse_per_mille = p->aimed_per_mille = 0;
    p->drift_ppm = 50;
}

static void draw_profile(struct world *w)
{
    struct random *r = &w->random;
    struct profile *p = &w->profile;
    static const unsigned elections[] = {150, 300, 500, 1000};
    static const unsigned trailings[] = {2, 8, 30, 200};
    static const unsigned holds[] = {0, 20000, HOLD_AMPLE_BYTES};
    static const unsigned drifts[] = {0, 50, 5000, 200000};

    p->n_nodes = random_chance(r, 200) ? 5 : 3;
    p->n_clients = (unsigned)random_between(r, 3, 12);
    p->trouble_us = random_between(r, 20, 80) * 1000000;
    p->install_timeout_ms = (unsigned)random_between(r, 500, 5000);
    p->inflight = (unsigned)random_between(r, 1, 32);
    p->trailing = trailings[random_below(r, 4)];
    p->hold_ms = 7000;
    p->hold_bytes = holds[random_below(r, 3)];
    p->copy_max_us = random_chance(r, 500) ? 15000000 : 500000;
    p->group_window = (unsigned)random_between(r, 1, 8);
    p->gather_from = 1 + p->group_window % 3;
    p->gather_us = p->inflight % 4 * 700;
    p->cache_bytes = (size_t)random_between(r, 0, 20000);
    p->group_bytes = (size_t)random_between(r, 200, 4000) / 8 * 8;
    p->segment_bytes = (size_t)random_between(r, 4096, 40000);
    p->changes_soft = (size_t)random_between(r, 4000, 100000);
    p->changes_hard = p->changes_soft * 3;
    p->net_min_us = random_between(r, 20, 1000);
    p->net_max_us = p->net_min_us + random_below(r, random_chance(r, 200) ? 60000 : 3000);
    p->disk_min_us = random_between(r, 50, 2000);
    p->disk_max_us = p->disk_min_us + random_below(r, 10000);
    p->election_timeout_ms = elections[random_below(r, 4)];
    /* An election that ends before a question, two writes and the answer can't be won by anybody,
     * whatever the code does. */
    while (p->election_timeout_ms * UINT64_C(1000) < 4 * (p->net_max_us + p->disk_max_us)) {
        p->election_timeout_ms *= 2;
    }
    p->heartbeat_ms = p->election_timeout_ms / (unsigned)random_between(r, 4, 10);
    p->loop_max_us = random_below(r, 200);
    p->think_max_us = random_between(r, 20000, 600000);
    p->checkpoint_every_us = random_between(r, 500000, 10000000);
    p->fault_every_us = random_between(r, 300000, 5000000);
    do {
        p->faults = (unsigned)random_below(r, 1u << FAULT_KINDS);
    } while (p->faults == 0);
    p->chaos = random_chance(r, 250);
    p->refuse_per_mille = random_chance(r, 500) ? (unsigned)random_below(r, 30) : 0;
    p->members = random_chance(r, 500);
    p->drift_ppm = drifts[random_below(r, 4)];
    p->sick_max_us = 5000000;
    p->inflight_bytes = random_chance(r, 500) ? (size_t)random_between(r, 1000, 200000) : 0;
    p->aimed_per_mille = random_chance(r, 500) ? 300 : 0;
    const uint64_t kind = random_below(r, 100);

    if (kind < 20) {
        draw_long_sickness(w);
    } else if (kind < 32) {
        draw_sick_successors(w);
    } else if (kind < 40) {
        draw_healthy(w);
    }
}

static void begin(struct world *w)
{
    unsigned i;

    draw_profile(w);
    w->check = check_new();
    w->net = net_new(w);
    w->nodes = calloc(SIM_NODES_MAX, sizeof *w->nodes);
    if (w->nodes == NULL) {
        abort();
    }
    for (w->n_nodes = 0; w->n_nodes < w->profile.n_nodes; w->n_nodes++) {
        node_init(&w->nodes[w->n_nodes], w, w->n_nodes + 1, false);
    }
    for (i = 0; i < w->n_nodes && !w->failed; i++) {
        node_start(&w->nodes[i]);
    }
    w->stories = stories_new();
    progress_start(w);
    copies_start(w);
    clients_new(w);
    faults_start(w);
    operator_start(w);
    upgrade_start(w);
    failover_start(w);
}

/* Returns false if the time is not enough. */
static bool await_settled(struct world *w, uint64_t limit_us)
{
    uint64_t end_us = w->now_us + limit_us;

    while (!w->failed && !check_settled(w) && w->now_us < end_us) {
        run_until(w, w->now_us + 100000);
    }
    return w->failed || check_settled(w);
}

/* Nothing slows the leader for a standby, which can therefore be minutes behind. After the limit,
 * its backlog must shrink in every second. */
static void settle(struct world *w)
{
    uint64_t backlog = UINT64_MAX, limit_us = SETTLE_MAX_US;

    while (!await_settled(w, limit_us)) {
        if (check_backlog(w) >= backlog) {
            world_fail(w, "the trouble is over, and the cluster does not settle");
            return;
        }
        backlog = check_backlog(w);
        limit_us = 1000000;
    }
}

/* Every member takes money: with nobody else at it there is no excuse, not even its load. */
static void probe(struct world *w)
{
    unsigned i;

    for (i = 0; i < w->n_nodes && !w->failed; i++) {
        if (check_is_member(w->check, w->nodes[i].id)) {
            clients_probe(w, &w->nodes[i]);
            settle(w);
        }
    }
}

void world_run(struct world *w, const struct world_options *options)
{
    *w = (struct world){.options = *options, .random = {options->seed}};
    begin(w);
    run_until(w, w->profile.trouble_us);
    if (!w->failed) {
        faults_end(w);
    }
    run_until(w, w->profile.trouble_us + EXPECT_AFTER_US);
    clients_expect(w);
    run_until(w, w->profile.trouble_us + CLOSE_AFTER_US);
    clients_close(w);
    settle(w);
    probe(w);
    if (!w->failed) {
        check_end(w);
    }
}

void world_release(struct world *w)
{
    unsigned i;

    w->failed = true; /* nothing that ends now is looked at */
    for (i = 0; i < w->n_nodes; i++) {
        node_release(&w->nodes[i]);
    }
    while (w->n_events > 0) {
        struct event e = pop(w);
        free(e.data);
    }
    clients_free(w->clients);
    progress_free(w);
    operator_free(w);
    upgrade_free(w);
    stories_free(w->stories);
    check_free(w->check);
    net_free(w->net);
    free(w->nodes);
    free(w->heap);
}
