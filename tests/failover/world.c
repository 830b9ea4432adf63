#include "tests/failover/world.h"

#include <string.h>

enum { FIRST_GENERATION = 10, LOG_END = 100 };

static unsigned shard_size(const struct model *m)
{
    return m->layout.voters + m->layout.standbys;
}

unsigned host_count(const struct model *m)
{
    return m->layout.shards * shard_size(m);
}

unsigned shard_of(const struct model *m, unsigned host)
{
    return host >= shard_size(m);
}

node_set hosts_of(const struct model *m, unsigned shard)
{
    return (NODE_BIT(shard_size(m)) - 1) << shard * shard_size(m);
}

bool is_old_voter(const struct model *m, unsigned host)
{
    return host - shard_of(m, host) * shard_size(m) < m->layout.voters;
}

bool is_running(union host h)
{
    return !h.dead && !h.off && h.successor == 0;
}

uint64_t world_hash(const struct world *w, uint64_t seed)
{
    uint64_t words[sizeof *w / sizeof(uint64_t)], hash = seed * UINT64_C(0xff51afd7ed558ccd);

    memcpy(words, w, sizeof words);
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        hash = (hash ^ hash >> 29 ^ words[i]) * UINT64_C(0x9e3779b97f4a7c15);
    }
    return (hash ^ hash >> 29) * UINT64_C(0x9e3779b97f4a7c15) | 1;
}

void require(struct model *m, bool holds, const char *law)
{
    if (!holds && m->violation == NULL) {
        m->violation = law;
    }
}

node_set voters_of(const struct model *m, const struct world *w, unsigned shard, unsigned attempt)
{
    node_set voters = 0;

    each_node(h, hosts_of(m, shard))
    {
        bool votes = attempt == 0 ? is_old_voter(m, h) : (w->hosts[h].votes_in >> attempt & 1) != 0;

        voters |= (node_set)votes << h;
    }
    return voters;
}

node_set quorum_of(const struct model *m, const struct world *w, unsigned shard, unsigned attempt)
{
    node_set voters = voters_of(m, w, shard, attempt), running = 0;

    each_node(h, voters)
    {
        running |= (node_set)(is_running(w->hosts[h]) && w->hosts[h].attempt == attempt) << h;
    }
    return set_size(running) * 2 > set_size(voters) ? running : 0;
}

/* --- facts. A group numbers its nodes as the world does. --- */

static struct site_node facts_of(const struct model *m, const struct world *w, unsigned n)
{
    union host h = w->hosts[n];
    unsigned shard = shard_of(m, n);
    node_set voters = voters_of(m, w, shard, h.attempt);
    struct site_members first = {FIRST_GENERATION, 2, hosts_of(m, shard),
                                 voters_of(m, w, shard, 0)};
    struct site_node node = {.last_term = 1, .last_index = LOG_END + is_old_voter(m, n)};

    if (h.stale) {
        first = (struct site_members){FIRST_GENERATION, 1, first.all, first.all & ~first.voters};
    }
    node.now = first;
    if (h.attempt != 0) {
        node.now = (struct site_members){FIRST_GENERATION + h.attempt, LOG_END, voters, voters};
        node.before = h.progress == CLEANED ? node.before : first;
        node.last_index -= w->outdated[shard] >> h.attempt & 1U;
    } else if (h.leftover) {
        node.before = (struct site_members){FIRST_GENERATION - 1, 1, first.all, first.voters};
    }
    node.successor = h.successor == 0 ? 0 : FIRST_GENERATION + h.successor;
    node.now.all = h.damaged ? 0 : node.now.all;
    return node;
}

void world_observe(struct model *m, const struct world *w)
{
    memset(m->truth, 0, sizeof m->truth);
    for (unsigned n = 0; n < host_count(m); n++) {
        struct site_group *g = &m->truth[shard_of(m, n)];
        union host h = w->hosts[n];
        bool committed = h.attempt == 0 || h.progress >= COMMITTED, runs = is_running(h);

        g->nodes[n] = facts_of(m, w, n);
        g->readable |= (node_set)!h.damaged << n;
        g->running |= (node_set)runs << n;
        g->serving |= (node_set)(runs && committed && (!h.stale || h.attempt != 0) &&
                                 quorum_of(m, w, shard_of(m, n), h.attempt) != 0)
                      << n;
        g->stopped |= (node_set)h.off << n;
        g->committed |= (node_set)committed << n;
        g->pending |= (node_set)(!runs && h.attempt != 0 && h.progress == PENDING) << n;
        g->lead_log |= (node_set)(h.attempt != 0 && h.progress != CLEANED) << n;
    }
}

/* A survey finds the hosts that the named ones lead to. */
static void survey(const struct site_group *truth, node_set named, const struct choice *c,
                   struct site_group *g)
{
    node_set reached = 0;

    for (node_set found = named; (found & ~c->silent) != reached;) {
        node_set fresh = found & ~c->silent & ~reached;

        reached |= fresh;
        each_node(n, fresh)
        {
            found |= truth->nodes[n].now.all | truth->nodes[n].before.all;
        }
    }
    for (unsigned n = 0; n < HOSTS_MAX; n++) {
        g->nodes[n] = reached >> n & 1 ? truth->nodes[n] : (struct site_node){.successor = 0};
    }
    g->named = named;
    g->fenced = c->fenced;
    g->reached = reached;
    g->readable = truth->readable & reached;
    g->running = truth->running & reached;
    g->serving = truth->serving & reached;
    g->stopped = truth->stopped & reached;
    g->committed = truth->committed & reached;
    g->pending = truth->pending & reached;
    g->lead_log = truth->lead_log & reached;
}

static bool knows_later(const struct model *m, const struct world *w, node_set hosts, unsigned host)
{
    bool knows = false;

    each_node(n, hosts & hosts_of(m, shard_of(m, host)))
    {
        knows |= w->hosts[n].successor != 0 || w->hosts[n].progress >= HAD_LEADER;
    }
    return knows;
}

/* The laws about a run that ends here. */
static void check_end(struct model *m, const struct world *w, const struct decision *d)
{
    each_node(n, d->refusal == REFUSAL_REPLACED ? d->nodes : 0)
    {
        require(m, knows_later(m, w, d->reached, n),
                "a refusal names a later generation that no host knows");
    }
    each_node(n, d->refusal == REFUSAL_VOTERS ? d->nodes : 0)
    {
        require(m,
                is_old_voter(m, n) || w->hosts[n].attempt != 0 || !knows_later(m, w, d->reached, n),
                "a refusal calls a replaced standby a voter");
    }
    if (d->refusal != REFUSAL_NONE || d->step != STEP_NONE) {
        return;
    }
    for (unsigned n = 0; n < host_count(m); n++) {
        union host h = w->hosts[n];

        if (!d->choice.undo) {
            require(m,
                    !(d->choice.named >> n & 1) ||
                        quorum_of(m, w, shard_of(m, n), h.attempt) >> n & 1,
                    "a failover is done, and a named host does not serve");
        } else if (d->reached & hosts_of(m, shard_of(m, n))) {
            require(m, !w->committed[shard_of(m, n)],
                    "an undo is done, and a later generation has committed");
            require(m, h.late == 0 || d->reached >> n & 1,
                    "a step can have an effect after an undo");
            require(m, h.damaged || (h.attempt == 0 && (!is_old_voter(m, n) || is_running(h))),
                    "an undo is done, and a host is not as before");
        }
    }
}

struct decision world_decide(struct model *m, const struct world *w, struct choice c)
{
    struct decision d = {.choice = c};
    struct site *site = &m->site;
    unsigned shards[SHARDS];

    site->undo = c.undo;
    site->new_archive = c.new_archive;
    site->admitted = true; /* STEP_ADMIT changes no host */
    site->unknown_host = (c.named & c.silent) != 0;
    site->missing_shard = false;
    site->n_shards = 0;
    for (unsigned s = 0; s < m->layout.shards; s++) {
        node_set named = c.named & ~c.silent & hosts_of(m, s);

        site->missing_shard |= named == 0 && m->truth[s].serving == 0;
        if (named != 0) {
            survey(&m->truth[s], named, &c, &site->shards[site->n_shards]);
            d.reached |= site->shards[site->n_shards].reached;
            shards[site->n_shards++] = s;
        }
    }
    site_decide(site, &m->plan);
    d.refusal = m->plan.refusal;
    d.step = d.refusal == REFUSAL_NONE ? m->plan.step : STEP_NONE;
    for (unsigned i = 0; i < site->n_shards; i++) {
        const struct site_move *move = &m->plan.shards[i];

        if (move->refusal == d.refusal && (d.refusal != REFUSAL_NONE || move->step == d.step)) {
            d.nodes |= move->nodes;
            d.sources |= d.step == STEP_LEAD || d.step == STEP_FOLLOW ? move->source : 0;
            d.refused |= hosts_of(m, shards[i]);
            d.instead |= move->instead;
        }
    }
    require(m, d.step != STEP_LEAD || !site->missing_shard,
            "a shard is recovered that cannot be admitted");
    require(m, d.step != STEP_LEAD || !site->unknown_host,
            "a named host is left out without a word");
    check_end(m, w, &d);
    return d;
}

/* --- steps --- */

static bool is_plain_and_off(union host h)
{
    return h.attempt == 0 && h.off && !h.damaged && !h.leftover;
}

unsigned known_attempt(const struct world *w, node_set hosts)
{
    unsigned known = 0;

    each_node(n, hosts)
    {
        union host h = w->hosts[n];
        unsigned own = h.progress >= COMMITTED ? h.attempt : 0;

        known = own > known ? own : known;
        known = h.successor > known ? h.successor : known;
    }
    return known;
}

static unsigned begin_attempt(struct model *m, struct world *w, const struct decision *d,
                              unsigned shard)
{
    node_set all = hosts_of(m, shard), named = d->choice.named & d->reached & all, tails = 0;
    unsigned used = 1;

    each_node(n, all)
    {
        bool is_reached = d->reached >> n & 1;

        used |= w->hosts[n].votes_in;
        tails |= (node_set)(is_reached && is_old_voter(m, n) && !(named >> n & 1)) << n;
        require(m, !is_reached || w->hosts[n].off,
                "a lead is made while a reached node is enabled");
        require(m, !(named >> n & 1) || is_plain_and_off(w->hosts[n]),
                "a lead is made with a node that cannot follow");
    }
    require(m, set_size(named) >= 2, "a lead has no follower");
    require(m, known_attempt(w, d->reached & all) == 0, "a generation starts from replaced data");
    require(m, (tails & ~d->choice.fenced) == 0 || (d->sources & tails) != 0,
            "an old voter's tail is lost");
    unsigned attempt = 32U - (unsigned)__builtin_clz(used);

    each_node(n, attempt <= m->layout.attempts ? named : 0)
    {
        w->hosts[n].votes_in |= 1U << attempt & 15U;
    }
    return attempt;
}

/* Checks that the step can succeed, and returns the attempt that it is about. */
static unsigned prepare(struct model *m, struct world *w, const struct decision *d, unsigned n)
{
    union host h = w->hosts[n];
    unsigned shard = shard_of(m, n), known = known_attempt(w, d->reached & hosts_of(m, shard));
    node_set source = d->sources & hosts_of(m, shard);
    unsigned attempt = source == 0 ? 0 : w->hosts[set_first(source)].attempt;

    switch (d->step) {
    case STEP_STOP_OLD:
    case STEP_STOP:
        require(m, h.progress < COMMITTED || h.attempt < known || !is_running(h),
                "a live voter is stopped");
        return 0;
    case STEP_TAKE_BACK:
        require(m, h.attempt != 0 && h.progress == PENDING && !is_running(h),
                "a node cannot be taken back");
        return 0;
    case STEP_LEAD:
        return begin_attempt(m, w, d, shard);
    case STEP_FOLLOW:
        require(m,
                attempt != 0 && is_plain_and_off(h) && h.votes_in >> attempt & 1 &&
                    h.successor <= attempt,
                "a node cannot follow");
        require(m,
                !(w->outdated[shard] >> attempt & 1) || known >= attempt ||
                    knows_later(m, w, d->reached, n),
                "a follower is ahead of its lead");
        require(m, !d->choice.new_archive, "--archive is ignored");
        return attempt;
    case STEP_START:
        require(m, h.attempt >= known, "a generation starts from replaced data");
        require(m, h.attempt != 0 || !w->committed[shard], "bets are lost without lost_tail_from");
        return 0;
    case STEP_MARK:
        require(m, known > h.attempt && !is_running(h),
                "a node is marked before a commit, or while it runs");
        return known;
    case STEP_CLEAN:
        require(m, h.progress == COMMITTED, "an old log is removed before a commit");
        return 0;
    default:
        return 0;
    }
}

static void apply(struct world *w, unsigned n, enum site_step step, unsigned attempt)
{
    union host *h = &w->hosts[n];

    if (step == STEP_STOP_OLD || step == STEP_STOP) {
        h->off = true;
    } else if (step == STEP_START) {
        h->off = false;
        w->excused |= h->covered;
    } else if (step == STEP_TAKE_BACK || step == STEP_LEAD || step == STEP_FOLLOW) {
        h->attempt = attempt & 3U;
        h->successor = 0;
    } else if (step == STEP_MARK) {
        h->successor = attempt & 3U;
    } else if (step == STEP_CLEAN) {
        h->progress = CLEANED;
    }
}

bool world_step(struct model *m, struct world *w, const struct decision *d, node_set done,
                node_set late)
{
    each_node(n, d->reached)
    {
        w->hosts[n].late = w->hosts[n].late_attempt = 0;
    }
    each_node(n, d->choice.fenced)
    {
        w->excused |= is_running(w->hosts[n]);
        w->hosts[n].covered = !w->hosts[n].dead;
    }
    unsigned attempts[HOSTS_MAX];

    each_node(n, d->nodes)
    {
        attempts[n] = prepare(m, w, d, n);
        if (attempts[n] > m->layout.attempts) {
            return false;
        }
    }
    each_node(n, late)
    {
        w->hosts[n].late = (d->step == STEP_STOP_OLD ? STEP_STOP + 1U : d->step + 1U) & 15U;
        w->hosts[n].late_attempt = attempts[n] & 3U;
    }
    each_node(n, done)
    {
        apply(w, n, d->step, attempts[n]);
    }
    return true;
}

void world_deliver(struct world *w, unsigned n)
{
    union host h = w->hosts[n];

    w->hosts[n].late = w->hosts[n].late_attempt = 0;
    apply(w, n, (enum site_step)(h.late - 1), h.late_attempt);
}

void world_kill(struct world *w, unsigned n)
{
    w->hosts[n] = (union host){.dead = true, .votes_in = w->hosts[n].votes_in};
}

/* A node gets an entry from a leader, learns that it has committed, or meets a later generation. */
bool world_advance(struct model *m, struct world *w, unsigned n)
{
    union host *h = &w->hosts[n];
    unsigned shard = shard_of(m, n), stored = 0, met = 0;

    if (!is_running(*h)) {
        return false;
    }
    each_node(other, hosts_of(m, shard))
    {
        union host o = w->hosts[other];

        stored += o.attempt == h->attempt && o.progress >= HAD_LEADER && is_running(o);
        met = is_running(o) && o.progress >= COMMITTED && o.attempt > met ? o.attempt : met;
    }
    if (met > h->attempt) {
        h->successor = met & 3U;
        return true;
    }
    bool commits = stored * 2 > set_size(voters_of(m, w, shard, h->attempt));

    if (h->attempt == 0 || quorum_of(m, w, shard, h->attempt) == 0 || h->progress >= COMMITTED ||
        (h->progress == HAD_LEADER && !commits)) {
        return false;
    }
    h->progress++;
    w->committed[shard] |= h->progress == COMMITTED;
    return true;
}

bool world_take_bets(const struct model *m, struct world *w, unsigned shard)
{
    uint8_t before = w->outdated[shard];

    each_node(n, quorum_of(m, w, shard, 0) == 0 ? 0 : hosts_of(m, shard))
    {
        w->outdated[shard] |= (uint8_t)w->hosts[n].votes_in;
    }
    return w->outdated[shard] != before;
}

void world_settle(struct model *m, struct world *w)
{
    for (bool moved = true; moved;) {
        moved = false;
        for (unsigned n = 0; n < host_count(m); n++) {
            moved |= world_advance(m, w, n);
        }
    }
}

static unsigned without_bit(unsigned bits, unsigned bit)
{
    return (bits & ((1U << bit) - 1)) | bits >> (bit + 1) << bit;
}

void world_forget(const struct model *m, struct world *w)
{
    for (unsigned s = 0; s < m->layout.shards; s++) {
        unsigned remembered = 0;

        each_node(n, hosts_of(m, s))
        {
            union host *h = &w->hosts[n];

            remembered |= 1U << h->attempt | 1U << h->successor | 1U << h->late_attempt;
            h->covered &= !w->excused;
        }
        for (unsigned a = ATTEMPTS_MAX; a > 0; a--) {
            each_node(n, remembered >> a & 1 ? 0 : hosts_of(m, s))
            {
                union host *h = &w->hosts[n];

                h->attempt = (h->attempt - (h->attempt > a ? 1U : 0U)) & 3U;
                h->successor = (h->successor - (h->successor > a ? 1U : 0U)) & 3U;
                h->late_attempt = (h->late_attempt - (h->late_attempt > a ? 1U : 0U)) & 3U;
                h->votes_in = without_bit(h->votes_in, a) & 15U;
            }
            w->outdated[s] =
                remembered >> a & 1 ? w->outdated[s] : (uint8_t)without_bit(w->outdated[s], a);
        }
    }
}
