/* Chooses and injects the faults of a run.
 *
 * In over half of the seeds, further faults strike a node in transition: the target of a leadership
 * transfer, a new leader, a snapshot's sender or receiver, or a member that is being promoted.
 * Sometimes a snapshot's sender is killed and stays down for 10 s, while no other fault strikes.
 * Only such a lull shows whether commands wait for that sender. */
#include "tests/sim/sim_fault.h"

#include <errno.h>
#include <sys/param.h>

#include "tests/sim/sim_check.h"
#include "tests/sim/sim_lost_end.h"
#include "tests/sim/sim_net.h"
#include "tests/sim/sim_progress.h"

static_assert((int)COUNT_SLOW_LINKS + 1 == (int)FAULT_KINDS, "the same order");

const char *count_name(enum sim_count c)
{
    static const char *const names[SIM_COUNTS] = {
        [COUNT_POWER_ONE] = "power-one",
        [COUNT_POWER_TWO] = "power-two",
        [COUNT_POWER_ALL] = "power-all",
        [COUNT_KILL] = "kill",
        [COUNT_STOP] = "stop",
        [COUNT_ISOLATE] = "isolate",
        [COUNT_ONE_WAY] = "one-way",
        [COUNT_HALVES] = "halves",
        [COUNT_BRIDGE] = "bridge",
        [COUNT_RESET] = "reset",
        [COUNT_SLOW_DISK] = "slow-disk",
        [COUNT_DISK_ERROR] = "disk-error",
        [COUNT_FULL_DISK] = "full-disk",
        [COUNT_CLOCK] = "clock",
        [COUNT_TRANSFER] = "transfer",
        [COUNT_PAUSE] = "pause",
        [COUNT_SICK_DISK] = "sick-disk",
        [COUNT_SLOW_DISKS] = "slow-disks",
        [COUNT_SLOW_LINKS] = "slow-links",
        [COUNT_AIMED] = "aimed",
        [COUNT_TIMED_HANDOVER] = "timed-handover",
        [COUNT_DIED_OF_DISK] = "died-of-disk",
        [COUNT_CUT_MID_CALL] = "cut-mid-call",
        [COUNT_LOST_END] = "lost-end",
        [COUNT_FRAME_LOST] = "frame-lost",
        [COUNT_FRAME_DOUBLED] = "frame-doubled",
        [COUNT_FRAME_LATE] = "frame-late",
        [COUNT_QUEUE_FULL] = "queue-full",
        [COUNT_LINK_BROKEN] = "link-broken",
        [COUNT_ELECTION] = "election",
        [COUNT_INSTALL] = "install",
        [COUNT_FILTER_USED] = "filter-used",
        [COUNT_FILTER_REFUSED] = "filter-refused",
        [COUNT_ACTIVATION] = "activation",
        [COUNT_LEVEL_REJECTED] = "level-rejected",
        [COUNT_COPY_REFUSED] = "copy-refused",
        [COUNT_NODE_MADE] = "node-made",
        [COUNT_MEMBERS_CHANGED] = "members-changed",
        [COUNT_DRIFTING_NODE] = "drifting-node",
        [COUNT_REPEAT] = "repeat",
        [COUNT_CONFLICT] = "conflict",
        [COUNT_CHARGEBACK] = "chargeback",
        [COUNT_DEBT] = "debt",
        [COUNT_ALREADY_SETTLED] = "already-settled",
        [COUNT_PLAY] = "play",
        [COUNT_PAYMENT_EVENT] = "payment-event",
        [COUNT_ROUND_VOID] = "round-void",
        [COUNT_SETTLE] = "settle",
        [COUNT_REBOOKING] = "rebooking",
        [COUNT_FINAL_SETTLE] = "final-settle",
        [COUNT_SPINS_WIN] = "spins-win",
        [COUNT_LOST_DEPOSIT] = "lost-deposit",
        [COUNT_LOCKED] = "locked-withdrawal",
        [COUNT_COMPLIANCE_LOCK] = "compliance-lock",
        [COUNT_IMPORT] = "import",
        [COUNT_OUTDATED_VIEW] = "outdated-view",
        [COUNT_RECORDS_KEPT] = "records-kept",
        [COUNT_WAITING_BLOCK] = "waiting-block",
        [COUNT_REFUSED_ENTRY] = "refused-entry",
        [COUNT_REPLACED_VOID] = "replaced-void",
        [COUNT_LATE_ROLLBACK] = "late-rollback",
        [COUNT_STAKELESS_WIN] = "stakeless-win",
        [COUNT_RETAKE] = "retake",
        [COUNT_VOID_AGAIN] = "void-again",
        [COUNT_PAIRED_REPORT] = "paired-report",
        [COUNT_VERSION] = "version",
        [COUNT_EARLY_WIN] = "early-win",
        [COUNT_BREAK] = "break",
        [COUNT_WELCOME_OFFER] = "welcome-offer",
        [COUNT_SPIN_SETTLE] = "spin-settle",
        [COUNT_REOPENED_PAYMENT] = "reopened-payment",
        [COUNT_CONFIRMATION_WAITING] = "waiting-confirmation",
        [COUNT_REVIEWED_WIN] = "reviewed-win",
        [COUNT_BONUS_BET] = "bonus-bet",
        [COUNT_CONVERSION] = "conversion",
        [COUNT_FORFEIT] = "forfeit",
        [COUNT_EXPIRY] = "expiry",
        [COUNT_APPROVAL] = "approval",
        [COUNT_WIN_RELEASE] = "win-release",
        [COUNT_CLAIM] = "claim",
        [COUNT_DEFERRAL] = "deferral",
        [COUNT_ADOPTION] = "adoption",
        [COUNT_DECISION] = "decision",
        [COUNT_OFFSET] = "offset",
        [COUNT_HELD_COPY] = "held copy",
        [COUNT_DROPPED_COPY] = "dropped copy",
        [COUNT_RESUMED_COPY] = "resumed copy",
        [COUNT_FAILOVER] = "failover",
        [COUNT_HANDOVER] = "handover",
        [COUNT_UNKNOWN] = "unknown",
    };

    return names[c];
}

static struct node *any(struct world *w)
{
    return w->aim != NULL ? w->aim : &w->nodes[random_below(&w->random, w->n_nodes)];
}

static struct node *leader(struct world *w)
{
    unsigned i;

    for (i = 0; i < w->n_nodes; i++) {
        struct node *n = &w->nodes[i];
        if (node_awake(n) && driver_is_leader(replica_driver(n->replica))) {
            return n;
        }
    }
    return any(w);
}

/* Leaders are more interesting. */
static struct node *victim(struct world *w)
{
    const unsigned per_mille =
        w->profile.fault_gap_us > 0 ? 900 : 500; /* few faults: few to waste */

    return w->aim == NULL && random_chance(&w->random, per_mille) ? leader(w) : any(w);
}

/* The end of a slowness that begins now. */
static uint64_t sick_until_us(struct world *w)
{
    uint64_t until_us = w->now_us + random_between(&w->random, 100000, w->profile.sick_max_us);

    return MIN(until_us, w->profile.trouble_us);
}

/* From a tenth of an election timeout to twice the timeout. */
static uint64_t sick_delay_us(struct world *w)
{
    return w->profile.election_timeout_ms * random_between(&w->random, 100, 2000);
}

static bool is_lull(const struct world *w)
{
    return w->now_us < w->lull_until_us;
}

/* ---- processes ---- */

static void restart(struct world *w, const struct event *e)
{
    struct node *n = &w->nodes[e->a - 1];

    if (n->life != e->b) {
        return;
    }
    if (!w->calm && random_chance(&w->random, 150)) {
        lose_log_end(n);
    }
    node_start(n);
}

void fault_restart_later(struct world *w, struct node *n)
{
    uint64_t most = random_chance(&w->random, 300) ? 10000000 : 1000000;
    uint64_t after_us = 50000;

    if (!w->calm) {
        after_us =
            is_lull(w) ? w->lull_until_us - w->now_us : random_between(&w->random, 10000, most);
    }
    world_schedule(w, after_us, (struct event){.run = restart, .a = n->id, .b = n->life});
}

static void power_off(struct world *w, unsigned count)
{
    uint64_t first = (uint64_t)(victim(w) - w->nodes);
    unsigned i;

    for (i = 0; i < count; i++) {
        node_end(&w->nodes[(first + i) % w->n_nodes], DEATH_POWER);
    }
}

static void pause_one(struct world *w)
{
    struct node *n = victim(w);

    if (node_awake(n)) {
        n->paused_until_us = w->now_us + random_between(&w->random, 10000, 4000000);
        world_say(w, "node %u pauses", (unsigned)n->id);
    }
}

static void transfer(struct world *w)
{
    struct ticket *t = ticket_new(TICKET_TRANSFER);
    struct node *n = any(w);

    t->target = random_below(&w->random, w->n_nodes + 2); /* 0: any; too high: refused */
    if (w->profile.standby_distance_us != 0) { /* a healthy run has few faults to waste */
        t->target %= w->n_nodes;
    }
    if (n->up) {
        (void)gate_hand_in(n->gate, t, 2000);
    }
    ticket_release(t);
}

/* ---- networks ---- */

static void cut(struct world *w, uint64_t a, uint64_t b)
{
    net_block(w, a, b, true);
    net_block(w, b, a, true);
}

static void isolate(struct world *w, uint64_t id)
{
    uint64_t other;

    for (other = 1; other <= w->n_nodes; other++) {
        if (other != id) {
            cut(w, id, other);
        }
    }
}

/* One side hears everybody and is heard by nobody, or the other way round. */
static void one_way(struct world *w, uint64_t id)
{
    bool deaf = random_chance(&w->random, 500);
    uint64_t other;

    for (other = 1; other <= w->n_nodes; other++) {
        if (other != id && random_chance(&w->random, 700)) {
            net_block(w, deaf ? other : id, deaf ? id : other, true);
        }
    }
}

static void halves(struct world *w)
{
    uint64_t members = random_next(&w->random);
    uint64_t a, b;

    for (a = 1; a <= w->n_nodes; a++) {
        for (b = 1; b < a; b++) {
            if ((members >> a & 1) != (members >> b & 1)) {
                cut(w, a, b);
            }
        }
    }
}

/* Two sides that only one node connects. */
static void bridge(struct world *w)
{
    uint64_t middle = any(w)->id;
    uint64_t members = random_next(&w->random);
    uint64_t a, b;

    for (a = 1; a <= w->n_nodes; a++) {
        for (b = 1; b < a; b++) {
            bool apart = w->n_nodes == 3 || (members >> a & 1) != (members >> b & 1);
            if (a != middle && b != middle && apart) {
                cut(w, a, b);
            }
        }
    }
}

/* Frames to a node, from it, or both, are late by up to an election timeout. */
static void slow_links(struct world *w, uint64_t id)
{
    uint64_t until_us = sick_until_us(w), delay_us = sick_delay_us(w) / 2;
    uint64_t directions = random_between(&w->random, 1, 3);

    world_say(w, "node %u: its links take %llu us longer until %.6f", (unsigned)id,
              (unsigned long long)delay_us, (double)until_us / 1e6);
    for (uint64_t other = 1; other <= w->n_nodes; other++) {
        if (other != id && (directions & 1) != 0) {
            net_slow(w, id, other, delay_us, until_us);
        }
        if (other != id && (directions & 2) != 0) {
            net_slow(w, other, id, delay_us, until_us);
        }
    }
}

static void heal(struct world *w, const struct event *e)
{
    (void)e;
    world_say(w, "the network heals");
    net_heal(w);
}

static void heal_later(struct world *w)
{
    world_schedule(w, random_between(&w->random, 200000, 8000000), (struct event){.run = heal});
}

/* ---- disks and clocks ---- */

/* A disk that is slow already stays as it is, because its writes are scheduled. */
static void slow_disk(struct node *n, uint64_t delay_us, uint64_t until_us)
{
    if (n->slow_until_us <= n->world->now_us) {
        n->slow_us = delay_us;
        n->slow_until_us = until_us;
        world_say(n->world, "node %u: its writes take %llu us longer until %.6f", (unsigned)n->id,
                  (unsigned long long)delay_us, (double)until_us / 1e6);
    }
}

static void sick_disk(struct world *w, struct node *n)
{
    uint64_t until_us = sick_until_us(w);
    bool hangs = random_chance(&w->random, 600);

    /* An aimed fault makes a candidate's vote outlast its longest timeout. */
    uint64_t extra_us = w->aim != NULL ? w->profile.election_timeout_ms * UINT64_C(2000) : 0;

    slow_disk(n, hangs ? until_us - w->now_us : sick_delay_us(w) + extra_us, until_us);
}

static void slow_disks(struct world *w)
{
    uint64_t until_us = sick_until_us(w), delay_us = sick_delay_us(w);

    for (unsigned i = 0; i < w->n_nodes; i++) {
        slow_disk(&w->nodes[i], delay_us, until_us);
    }
}

static void uneven_disk(struct world *w, struct node *n)
{
    slow_disk(n, 0, sick_until_us(w));
}

static void disk_error(struct world *w)
{
    struct node *n = any(w);
    enum sim_disk_call call = (enum sim_disk_call)random_below(&w->random, SIM_DISK_CALLS);

    if (n->up) {
        n->disk_fails = true;
        if (random_chance(&w->random, 500)) {
            sim_disk_fail(n->disk, call, 1 + random_below(&w->random, 20),
                          random_chance(&w->random, 500) ? EIO : ENOSPC);
        } else {
            sim_disk_cut_power_after(n->disk, 1 + random_below(&w->random, 40));
        }
    }
}

/* One disk is nearly full, or several of them are, as those of equal machines are; some really. */
static void full_disks(struct world *w)
{
    unsigned chance = random_chance(&w->random, 300) ? 700 : 0;
    uint64_t short_us = random_between(&w->random, 500000, 8000000);
    struct node *first = any(w);
    unsigned i;

    for (i = 0; i < w->n_nodes; i++) {
        struct node *n = &w->nodes[i];
        if (n == first || random_chance(&w->random, chance)) {
            bool full = random_chance(&w->random, 400);
            world_say(w, "node %u: its disk is %s", (unsigned)n->id, full ? "full" : "nearly full");
            node_fill_disk(n, short_us, full ? random_below(&w->random, short_us) : 0);
        }
    }
}

static void clock_jump(struct world *w)
{
    struct node *n = any(w);

    n->wall_offset_ms = (int64_t)random_below(&w->random, 20000000) - 10000000;
}

/* ---- the whole ---- */

static void happen(struct world *w, enum fault_kind kind)
{
    switch (kind) {
    case FAULT_POWER_ONE:
        power_off(w, 1);
        break;
    case FAULT_POWER_TWO:
        power_off(w, 2);
        break;
    case FAULT_POWER_ALL:
        power_off(w, w->n_nodes);
        break;
    case FAULT_KILL:
        node_end(victim(w), DEATH_PROCESS);
        break;
    case FAULT_STOP:
        node_stop(victim(w));
        break;
    case FAULT_ISOLATE:
        isolate(w, victim(w)->id);
        break;
    case FAULT_ONE_WAY:
        one_way(w, victim(w)->id);
        break;
    case FAULT_HALVES:
        halves(w);
        break;
    case FAULT_BRIDGE:
        bridge(w);
        break;
    case FAULT_RESET:
        net_reset(w, any(w)->id, any(w)->id);
        break;
    case FAULT_SLOW_DISK:
        uneven_disk(w, any(w));
        break;
    case FAULT_DISK_ERROR:
        disk_error(w);
        break;
    case FAULT_FULL_DISK:
        full_disks(w);
        break;
    case FAULT_CLOCK:
        clock_jump(w);
        break;
    case FAULT_TRANSFER:
        transfer(w);
        break;
    case FAULT_PAUSE:
        pause_one(w);
        break;
    case FAULT_SICK_DISK:
        sick_disk(w, victim(w));
        break;
    case FAULT_SLOW_DISKS:
        slow_disks(w);
        break;
    case FAULT_SLOW_LINKS:
        slow_links(w, victim(w)->id);
        break;
    case FAULT_KINDS:
        break;
    }
}

/* `kinds` has a bit for each kind that may be drawn. */
static void inflict(struct world *w, unsigned kinds)
{
    enum fault_kind kind;

    do {
        kind = (enum fault_kind)random_below(&w->random, FAULT_KINDS);
    } while ((kinds >> kind & 1) == 0);
    world_say(w, "misfortune: %s", count_name((enum sim_count)kind));
    w->counts[kind]++;
    progress_disturbed(w, kind == FAULT_TRANSFER || kind == FAULT_STOP);
    happen(w, kind);
    if (kind >= FAULT_ISOLATE && kind <= FAULT_BRIDGE) {
        heal_later(w);
    }
}

static void strike(struct world *w, const struct event *e)
{
    if (!w->calm) {
        if (!is_lull(w)) {
            inflict(w, w->profile.faults);
        }
        world_schedule(
            w, w->profile.fault_gap_us + random_below(&w->random, 2 * w->profile.fault_every_us),
            *e);
    }
}

/* a: the victim. A sick disk is drawn most often, because its node goes on answering. */
static void strike_aimed(struct world *w, const struct event *e)
{
    const unsigned of_one_node = 1u << FAULT_POWER_ONE | 1u << FAULT_KILL | 1u << FAULT_STOP |
                                 1u << FAULT_ISOLATE | 1u << FAULT_ONE_WAY | 1u << FAULT_PAUSE |
                                 1u << FAULT_DISK_ERROR | 1u << FAULT_SLOW_LINKS;
    unsigned sick = 0;

    for (unsigned i = 0; i < w->n_nodes; i++) {
        sick += w->nodes[i].slow_until_us > w->now_us;
    }
    if (!w->calm && !is_lull(w) &&
        sick < 2) { /* a third sick disk would leave no majority to check */
        world_say(w, "node %u is in transition", (unsigned)e->a);
        w->counts[COUNT_AIMED]++;
        w->aim = &w->nodes[e->a - 1];
        inflict(w, random_chance(&w->random, 600) ? 1u << FAULT_SICK_DISK : of_one_node);
        w->aim = NULL;
    }
}

/* Kills a copy's sender (a), and keeps it down through a lull. A receiver waits up to a minute for
 * its sender. Whether commands wait too shows only if no other fault can take the blame. */
static void lose_sender(struct world *w, const struct event *e)
{
    enum { LULL_US = 10000000 };

    if (!w->calm && !is_lull(w)) {
        world_say(w, "node %u is lost as a sender", (unsigned)e->a);
        w->counts[COUNT_AIMED]++;
        w->lull_until_us = w->now_us + LULL_US;
        w->aim = &w->nodes[e->a - 1];
        inflict(w, 1u << FAULT_KILL);
        w->aim = NULL;
    }
}

/* Most of these faults come before the victim's next message, and the others during its reply. */
static void aim_at(struct world *w, uint64_t id, unsigned per_mille)
{
    const uint64_t step_us = w->profile.net_max_us + w->profile.disk_max_us;

    if (id != 0 && random_chance(&w->random, per_mille)) {
        world_schedule(w,
                       random_chance(&w->random, 700) ? 0 : random_below(&w->random, 2 * step_us),
                       (struct event){.run = strike_aimed, .a = id});
    }
}

/* The voter of this leader's newest configuration that the applied one has as a standby, or 0. */
static uint64_t promoted(const struct world *w, const struct driver *d)
{
    const struct check *c = w->check;
    struct cluster_status s = {0};

    driver_status(d, &s);
    for (uint32_t i = 0; i < s.n_members && c->n_members > 0; i++) {
        if (s.members[i].role == MEMBER_VOTER &&
            c->members[c->n_members - 1].role[s.members[i].id] == SIM_STANDBY) {
            return s.members[i].id;
        }
    }
    return 0;
}

void faults_aim(struct world *w, struct node *n)
{
    const struct driver *d = replica_driver(n->replica);
    const bool leads = driver_is_leader(d);
    const struct transitions now = {driver_transferee(d), leads ? driver_term(d) : 0,
                                    leads ? driver_change(d) : 0, n->fetching};
    /* Transfers are rare, and each fault at another transition tends to cause a further one. */
    const unsigned often = w->profile.aimed_per_mille, seldom = often / 8;

    if (now.transferee != n->seen.transferee) {
        aim_at(w, now.transferee, often);
    }
    if (leads && now.term_led != n->seen.term_led) {
        aim_at(w, n->id, seldom);
    }
    if (now.change != 0 && now.change != n->seen.change) {
        aim_at(w, promoted(w, d), often);
    }
    if (now.fetching && !n->seen.fetching) {
        aim_at(w, random_chance(&w->random, 500) ? n->id : n->fetch_peer, seldom);
        if (random_chance(&w->random, often / 2)) {
            world_schedule(w, random_below(&w->random, w->profile.copy_max_us / 4),
                           (struct event){.run = lose_sender, .a = n->fetch_peer});
        }
    }
    n->seen = now;
}

void faults_start(struct world *w)
{
    world_schedule(w, w->profile.fault_gap_us + 500000, (struct event){.run = strike});
}

void faults_end(struct world *w)
{
    unsigned i;

    w->calm = true;
    world_say(w, "the trouble is over");
    net_heal(w);
    w->profile.refuse_per_mille = 0;
    for (i = 0; i < w->n_nodes; i++) {
        struct node *n = &w->nodes[i];
        n->paused_until_us = 0;
        n->slow_until_us = 0;
        node_fill_disk(n, 0, 0);
        if (!n->up) {
            if (n->disk_fails) { /* planted in the life before: the power goes while it is down */
                sim_disk_crash(n->disk, random_next(&w->random));
                n->disk_fails = false;
            }
            node_start(n);
        } else if (n->disk_fails) {
            node_end(n, DEATH_POWER); /* what was planted is gone with this life */
        }
    }
}
