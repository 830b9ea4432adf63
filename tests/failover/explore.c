/* Explores every reachable state of the failover's decision over the hosts of world.h.
 *
 *   explore LAYOUT...     check the laws in every state of these layouts
 *   explore --mutants     leave out each refusal in turn; each must break a law
 *   explore --path SEED   print a random path as JSON lines, for paths.test.js
 *
 * A run keeps nothing between two surveys, so a state is only that of the hosts. In each state the
 * operator may give either command, name any hosts and fence any silent ones, any hosts may be
 * silent, and the step may succeed, fail or be late on each host. Hosts of one role are alike, so
 * states that differ only in their order count once.
 *
 * The layouts have up to three voters and five standbys, and only one has two shards. Hosts
 * remember at most two recoveries. The model has no archiver. The laws are:
 * - Two generations never both have a running majority, unless a host that `--fenced` covered has
 *   run since.
 * - No generation starts from data that a reached host knows to be replaced, and no old voter is
 *   started after a commit.
 * - Each step can succeed on the real hosts, and none arrives after a finished undo.
 * - While two standbys of each shard live, the printed advice ends in a finished or undone
 *   failover. It names disaster recovery only after new voters have lost their majority. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/failover/advice.h"

static enum site_refusal omitted;
#define SITE_OMITS(refusal) ((refusal) == omitted)
#include "cluster-config/site/decide.c" /* NOLINT(bugprone-suspicious-include): for its mutants */

/* The sites to explore. The four numbers of each layout are, in order: the shards, the old voters
 * of each shard, the standbys of each shard, and the failover attempts that hosts remember at one
 * time. world.h explains the flags.
 *
 *   flaws   three standbys, one of which may start stale, damaged or with leftovers
 *   late    three standbys, and a step may arrive late
 *   four    four standbys
 *   shards  two shards with two standbys each
 *   lies    two attempts, late steps, and --fenced may cover a host that lives
 *   twice   four standbys and two attempts
 *   three   three voters and three standbys, two attempts and late steps
 *   five    three voters and five standbys
 *
 * --mutants explores only the first QUICK_LAYOUTS of them. */
constexpr int QUICK_LAYOUTS = 4;

static const struct layout layouts[] = {
    {"flaws", 1, 1, 3, 1, .flaws = true},
    {"late", 1, 1, 3, 1, .late = true},
    {"four", 1, 1, 4, 1, .late = false},
    {"shards", 2, 1, 2, 1, .late = false},
    {"lies", 1, 1, 3, 2, .lies = true, .late = true},
    {"twice", 1, 1, 4, 2, .late = false},
    {"three", 1, 3, 3, 2, .late = true},
    {"five", 1, 3, 5, 1, .late = false},
};

struct state {
    struct world world;
    uint32_t parent;
    struct choice choice; /* that led here; `named` is 0 if the hosts did it themselves */
    enum site_step step;
};

constexpr int TRIED_MAX = 1 << 12;

struct search {
    struct model model;
    struct state *states;
    uint32_t n, at, *table; /* `table` has 1 + a state's number, in twice as many slots */
    uint32_t capacity;
    uint64_t decisions;
    uint64_t refusals[REFUSALS], steps[STEP_NONE + 1];
    uint64_t tried[TRIED_MAX]; /* a cache of the steps taken from the current state */
    struct choice choice;      /* the last one, for the report of a violation */
};

static void *checked(void *memory)
{
    if (memory == NULL) {
        abort();
    }
    return memory;
}

static bool are_alike(const struct model *m, unsigned a, unsigned b)
{
    return shard_of(m, a) == shard_of(m, b) && is_old_voter(m, a) == is_old_voter(m, b);
}

static uint32_t *slot_of(const struct search *s, const struct world *w)
{
    for (uint64_t hash = world_hash(w, 0) >> 32;; hash++) {
        uint32_t *slot = &s->table[hash & (2 * s->capacity - 1)];

        /* A host's spare bits stay 0. NOLINTNEXTLINE(bugprone-suspicious-memory-*,cert-*) */
        if (*slot == 0 || memcmp(&s->states[*slot - 1].world, w, sizeof *w) == 0) {
            return slot;
        }
    }
}

static void add(struct search *s, struct world w, const struct decision *d)
{
    world_forget(&s->model, &w);
    for (unsigned i = 1; i < host_count(&s->model); i++) {
        for (unsigned n = i;
             n > 0 && are_alike(&s->model, n - 1, n) && w.hosts[n - 1].bits < w.hosts[n].bits;
             n--) {
            union host h = w.hosts[n];

            w.hosts[n] = w.hosts[n - 1];
            w.hosts[n - 1] = h;
        }
    }
    if (s->n == s->capacity) {
        s->capacity = s->capacity == 0 ? 1024 : 2 * s->capacity;
        s->states = checked(realloc(s->states, s->capacity * sizeof *s->states));
        free(s->table);
        s->table = checked(calloc(2 * (size_t)s->capacity, sizeof *s->table));
        for (uint32_t i = 0; i < s->n; i++) {
            *slot_of(s, &s->states[i].world) = i + 1;
        }
    }
    uint32_t *slot = slot_of(s, &w);

    if (*slot == 0) {
        s->states[s->n] = (struct state){w, s->at, d == NULL ? (struct choice){0} : d->choice,
                                         d == NULL ? STEP_NONE : d->step};
        *slot = ++s->n;
    }
}

static node_set hosts_with_late_step(const struct world *w)
{
    node_set late = 0;

    for (unsigned n = 0; n < HOSTS_MAX; n++) {
        late |= (node_set)(w->hosts[n].late != 0) << n;
    }
    return late;
}

/* Many choices lead to one step with one effect. */
static bool is_new_step(struct search *s, const struct world *w, const struct decision *d)
{
    bool checks_all = d->step == STEP_LEAD;
    node_set knowing = 0, living = 0;

    for (unsigned n = 0; n < HOSTS_MAX; n++) {
        knowing |= (node_set)(w->hosts[n].late != 0 || w->hosts[n].successor != 0 ||
                              w->hosts[n].progress != PENDING)
                   << n;
        living |= (node_set)!w->hosts[n].dead << n;
    }
    uint64_t key = (uint64_t)(d->step + 1U) << 48 | (uint64_t)d->choice.new_archive << 40 |
                   (uint64_t)(checks_all ? d->choice.named : 0) << 32 | d->nodes << 24 |
                   d->sources << 16 | (d->reached & (checks_all ? 255 : knowing)) << 8 |
                   (d->choice.fenced & living);
    uint64_t *slot = &s->tried[key * UINT64_C(0x9e3779b97f4a7c15) >> 52];
    bool is_new = *slot != key;

    *slot = key;
    return is_new;
}

static void try_choice(struct search *s, const struct world *w, struct choice c)
{
    s->choice = s->model.violation == NULL ? c : s->choice;
    struct decision d = world_decide(&s->model, w, c);

    s->decisions++;
    s->refusals[d.refusal]++;
    s->steps[d.step]++;
    if (d.step == STEP_NONE || !is_new_step(s, w, &d)) {
        return;
    }
    bool may_delay = s->model.layout.late && (hosts_with_late_step(w) & ~d.reached) == 0;

    for (node_set done = d.nodes;; done = (done - 1) & d.nodes) {
        for (node_set left = may_delay ? d.nodes & ~done : 0;; left &= left - 1) {
            struct world next = *w;

            if (world_step(&s->model, &next, &d, done, first_of(left))) {
                add(s, next, &d);
            }
            if (left == 0) {
                break;
            }
        }
        if (done == 0) {
            return;
        }
    }
}

enum role { NAMED, ANSWERS, SILENT, FENCED, NAMED_SILENT, ROLES };

/* Gives each host from `n` on each role. Hosts in one state take roles in ascending order. */
static void choose(struct search *s, const struct world *w, struct choice c, unsigned n,
                   enum role previous)
{
    const struct model *m = &s->model;

    if (n == host_count(m)) {
        for (int command = 0; c.named != 0 && command < 2 + m->layout.flaws; command++) {
            c.undo = command == 1;
            c.new_archive = command == 2;
            if (!c.undo || c.fenced == 0) { /* an undo ignores --fenced */
                try_choice(s, w, c);
            }
        }
        return;
    }
    union host h = w->hosts[n];
    bool is_twin = n > 0 && are_alike(m, n - 1, n) && w->hosts[n - 1].bits == h.bits;

    for (enum role role = is_twin ? previous : NAMED; role < ROLES; role++) {
        struct choice next = c;

        if ((h.dead && role < SILENT) || (role == FENCED && !h.dead && !m->layout.lies) ||
            (role == NAMED_SILENT && !m->layout.flaws)) {
            continue;
        }
        next.named |= (node_set)(role == NAMED || role == NAMED_SILENT) << n;
        next.silent |= (node_set)(role >= SILENT) << n;
        next.fenced |= (node_set)(role == FENCED) << n;
        choose(s, w, next, n + 1, role);
    }
}

static void let_hosts_act(struct search *s, const struct world *w)
{
    struct model *m = &s->model;

    for (unsigned n = 0; n < host_count(m); n++) {
        struct world next = *w;

        world_kill(&next, n);
        add(s, next, NULL);
        if (next = *w, world_advance(m, &next, n)) {
            add(s, next, NULL);
        }
        if (next = *w, w->hosts[n].late != 0) {
            world_deliver(&next, n);
            add(s, next, NULL);
        }
        if (next = *w, world_take_bets(m, &next, shard_of(m, n))) {
            add(s, next, NULL);
        }
    }
}

static void check_ledgers(struct model *m, const struct world *w)
{
    for (unsigned shard = 0; shard < m->layout.shards; shard++) {
        unsigned ledgers = 0;

        for (unsigned attempt = 0; attempt <= ATTEMPTS_MAX; attempt++) {
            ledgers += quorum_of(m, w, shard, attempt) != 0;
        }
        require(m, ledgers <= 1 || w->excused, "two ledgers can take bets");
    }
}

/* True if every state keeps the laws. Otherwise s->at is the state that does not. */
static bool explore(struct search *s, const struct layout *layout)
{
    static const union host flaws[] = {{.bits = 0}, {.stale = 1}, {.damaged = 1}, {.leftover = 1}};

    free(s->states);
    free(s->table);
    memset(s, 0, sizeof *s);
    s->model.layout = *layout;
    for (size_t i = 0; i < (layout->flaws ? sizeof flaws / sizeof *flaws : 1); i++) {
        struct world first = {.excused = 0};

        first.hosts[layout->voters] = flaws[i];
        add(s, first, NULL);
    }
    for (; s->at < s->n; s->at++) {
        struct world w = s->states[s->at].world;

        memset(s->tried, 0, sizeof s->tried);
        s->choice = (struct choice){0};
        check_ledgers(&s->model, &w);
        check_advice(&s->model, &w);
        if (s->model.violation == NULL) {
            world_observe(&s->model, &w);
            choose(s, &w, (struct choice){0}, 0, NAMED);
            let_hosts_act(s, &w);
        }
        if (s->model.violation != NULL) {
            return false;
        }
    }
    return true;
}

static void print_hosts(const struct model *m, const struct world *w)
{
    for (unsigned n = 0; n < host_count(m); n++) {
        union host h = w->hosts[n];

        printf("%s{\"dead\":%u,\"off\":%u,\"attempt\":%u,\"progress\":%u,\"successor\":%u,\"votes_"
               "in\":%u,\"late\":%u}",
               n == 0 ? "[" : ",", h.dead, h.off, h.attempt, h.progress, h.successor, h.votes_in,
               h.late);
    }
    putchar(']');
}

static void print_choice(struct choice c)
{
    printf("\"undo\":%d,\"named\":%u,\"silent\":%u,\"fenced\":%u", c.undo, c.named, c.silent,
           c.fenced);
}

/* The sets of each choice refer to the hosts in the line above it. */
static void print_trace(const struct search *s, uint32_t at)
{
    const struct state *state = &s->states[at];

    if (state->parent != at && state->parent < at) {
        print_trace(s, state->parent);
    }
    if (state->choice.named != 0) {
        print_choice(state->choice);
        printf(", step %d\n", state->step);
    }
    print_hosts(&s->model, &state->world);
    putchar('\n');
}

static int check_layout(struct search *s, const char *name)
{
    for (size_t i = 0; i < sizeof layouts / sizeof *layouts; i++) {
        if (strcmp(layouts[i].name, name) != 0) {
            continue;
        }
        if (!explore(s, &layouts[i])) {
            print_trace(s, s->at);
            print_choice(s->choice);
            printf("\nfailover %s: FAILED: %s\n", name, s->model.violation);
            return 1;
        }
        if (s->steps[STEP_TAKE_BACK] == 0 || s->steps[STEP_MARK] == 0 ||
            s->steps[STEP_CLEAN] == 0) {
            printf("failover %s: FAILED: no failover was undone, or none was finished\n", name);
            return 1;
        }
        printf("failover %s: %u states, %llu decisions\n", name, s->n,
               (unsigned long long)s->decisions);
        return 0;
    }
    printf("no layout is called %s\n", name);
    return 2;
}

static int check_mutants(struct search *s)
{
    int survivors = 0;

    for (omitted = REFUSAL_NONE + 1; omitted < REFUSALS; omitted++) {
        size_t i = 0;

        while (i < QUICK_LAYOUTS && explore(s, &layouts[i])) {
            i++;
        }
        printf("without refusal %d: %s\n", omitted,
               i < QUICK_LAYOUTS ? s->model.violation : "SURVIVED");
        survivors += i == QUICK_LAYOUTS;
    }
    printf("failover: %d of %d mutants caught\n", REFUSALS - 1 - survivors, REFUSALS - 1);
    return survivors != 0;
}

/* --- a path for real nodes, which never wait before they act by themselves --- */

static node_set some_of(unsigned *seed, node_set hosts, int one_in)
{
    node_set some = 0;

    each_node(n, hosts)
    {
        some |= (node_set)(rand_r(seed) % one_in == 0) << n;
    }
    return some;
}

static void print_run(struct model *m, struct world *w, unsigned *seed, node_set dead)
{
    node_set all = hosts_of(m, 0), standbys = all & ~voters_of(m, w, 0, 0);
    struct choice c = {.undo = rand_r(seed) % 6 == 0, .silent = dead | some_of(seed, all, 20)};

    c.named =
        rand_r(seed) % 12 == 0 ? some_of(seed, all, 2) : standbys & ~some_of(seed, standbys, 10);
    c.named = (c.named & ~c.silent) != 0 ? c.named & ~c.silent : standbys & ~dead;
    c.silent &= ~c.named;
    c.fenced = c.undo ? 0 : dead & ~some_of(seed, dead, 8);
    world_observe(m, w);
    struct decision d = world_decide(m, w, c);
    node_set failed = some_of(seed, d.nodes, 5), late = first_of(failed);

    if (d.step != STEP_NONE && !world_step(m, w, &d, d.nodes & ~failed, late)) {
        exit(0); /* the path ends, because the model has no room for another attempt */
    }
    each_node(n, c.undo && (d.refusal == REFUSAL_NONE || d.refusal == REFUSAL_INCOMPLETE) &&
                         d.step == STEP_NONE
                     ? d.reached
                     : 0)
    {
        w->hosts[n].late = w->hosts[n].late_attempt = 0;
    }
    putchar('{');
    print_choice(c);
    printf(",\"refusal\":%d,\"step\":%d,\"nodes\":%u,\"failed\":%u,\"late\":%u", d.refusal, d.step,
           d.nodes, failed, late);
}

static int print_path(struct model *m, unsigned seed)
{
    constexpr int MOVES = 20;
    struct world w = {.excused = 0};
    node_set dead = 0;

    /* One shard with three voters and three standbys. */
    m->layout = (struct layout){"path", 1, 3, 3, ATTEMPTS_MAX, .late = true};
    for (int move = 0; move < MOVES; move++) {
        node_set late = hosts_with_late_step(&w);
        unsigned victim = (unsigned)rand_r(&seed) % host_count(m);

        if (late != 0 && rand_r(&seed) % 3 == 0) {
            printf("{\"deliver\":%u", set_first(late));
            world_deliver(&w, set_first(late));
        } else if (set_size(dead) < 2 && rand_r(&seed) % 10 == 0) {
            printf("{\"kill\":%u", victim);
            world_kill(&w, victim);
            dead |= NODE_BIT(victim);
        } else {
            print_run(m, &w, &seed, dead);
        }
        world_settle(m, &w);
        fputs(",\"hosts\":", stdout);
        print_hosts(m, &w);
        puts("}");
    }
    return m->violation != NULL;
}

int main(int argc, char **argv)
{
    struct search *s = checked(calloc(1, sizeof *s));
    int code = argc < 2 ? 2 : 0;

    setvbuf(stdout, NULL, _IOLBF, 0);
    for (int i = 1; code == 0 && i < argc; i++) {
        if (strcmp(argv[i], "--path") == 0 && i + 1 < argc) {
            code = print_path(&s->model, (unsigned)strtoul(argv[++i], NULL, 10));
        } else {
            code = strcmp(argv[i], "--mutants") == 0 ? check_mutants(s) : check_layout(s, argv[i]);
            omitted = REFUSAL_NONE;
        }
    }
    free(s->states);
    free(s->table);
    free(s);
    return code;
}
