/* Decides the next step of a failover or of its undo.
 *
 * decide.h has the rules. For each shard, `look` first merges the nodes' facts into a view. Then
 * one of three functions chooses the move:
 *   begin    no new generation is known to have had a leader: stop the nodes, and recover them
 *   finish   a new generation has or may have committed: bring in its other voters, and clean up
 *   undo     take the recoveries back, and start the old members again
 *
 * Each is a list of refusals and steps in order of priority, joined by ||. `refuse` and `take`
 * return false for an empty set of nodes, so the first that applies to some node is the move.
 *
 * A fence is only the operator's statement. A fenced voter is stopped if its host is reached after
 * all, but an unreachable one may still be taking bets. A failover can lose acknowledged
 * transactions, because a standby may lag. The new generation has the lead's log, then any later
 * entries from the archive of --archive, and then the tail of one old member. That member must
 * answer, must not be fenced, and needs a log that reaches back to the lead's end. The decision
 * never refuses because of a lost tail.
 *
 * A failover needs at least two named standbys of each shard that it moves.
 * An undo needs all standbys but one to be readable, as proof that no new generation has
 * committed. A refusal for one shard or archiver stops the steps of all.
 *
 * Who is a standby follows from the latest change of the members that any host knows, so a standby
 * that missed a switchover can still take part. Voters are refused, except those that the
 * unfinished failover has itself made voters. An interrupted recovery is continued or, if it does
 * not suit the named hosts, taken back. If the lead is gone, any node that has already taken its
 * log can take its place. A fence is no proof for an undo, because fenced hosts may have taken bets
 * before they were cut off. The plan names each shard that is left out. */
#include "cluster-config/site/decide.h"

#include <sys/param.h>

/* The exploration in tests/failover defines this to leave out one refusal at a time. It must then
 * find a failure, which shows that the refusal is needed. */
#ifndef SITE_OMITS
#define SITE_OMITS(refusal) false
#endif

/* What the reached nodes of a shard know together. */
struct view {
    const struct site_group *g;
    node_set recovered; /* these nodes still keep the log of an earlier generation */
    node_set tentative; /* recovered, and not known to have had a leader in the new generation */
    struct site_members newest; /* of the newest generation that has or may have committed */
    /* The members from which a failover made `newest`; zero if that is unknown, or if `newest` has
     * standbys of its own. */
    struct site_members origin;
    node_set current;  /* readable, and in the newest generation */
    node_set standbys; /* the standbys of `newest` that can begin a failover */
    node_set heirs;    /* the voters with which the failover from `origin` can finish */
};

static bool refuse(struct site_move *m, enum site_refusal refusal, node_set nodes)
{
    if (nodes == 0 || SITE_OMITS(refusal)) {
        return false;
    }
    m->refusal = refusal;
    m->nodes = nodes;
    return true;
}

static bool take(struct site_move *m, enum site_step step, node_set nodes)
{
    if (nodes == 0) {
        return false;
    }
    m->step = step;
    m->nodes = nodes;
    return true;
}

static node_set only_if(bool condition, node_set nodes)
{
    return condition ? nodes : 0;
}

static node_set first_of(node_set nodes)
{
    return nodes & -nodes;
}

static bool is_majority(node_set nodes, node_set voters)
{
    return set_size(nodes & voters) * 2 > set_size(voters);
}

static bool ends_later(const struct site_node *a, const struct site_node *b)
{
    return a->last_term != b->last_term ? a->last_term > b->last_term
                                        : a->last_index > b->last_index;
}

/* Returns the node whose log ends last, by term and then by index. An empty set gives an empty
 * set. */
static node_set latest(const struct site_group *g, node_set nodes)
{
    node_set best = first_of(nodes);

    each_node(n, nodes)
    {
        if (ends_later(&g->nodes[n], &g->nodes[set_first(best)])) {
            best = NODE_BIT(n);
        }
    }
    return best;
}

static node_set in_generation(const struct site_group *g, uint64_t generation)
{
    node_set found = 0;

    each_node(n, g->readable)
    {
        found |= only_if(g->nodes[n].now.generation == generation, NODE_BIT(n));
    }
    return found;
}

/* The nodes that have this generation's data, or get it back with STEP_TAKE_BACK. */
static node_set based_on(const struct view *v, uint64_t generation)
{
    node_set found = in_generation(v->g, generation) & ~v->tentative;

    each_node(n, v->tentative & v->g->readable)
    {
        found |= only_if(v->g->nodes[n].before.generation == generation, NODE_BIT(n));
    }
    return found;
}

/* Returns the generation's members. A node may have missed a change of the members, so the
 * configuration with the highest log index counts. */
static struct site_members members_of(const struct site_group *g, uint64_t generation)
{
    struct site_members best = {.generation = generation};

    each_node(n, g->reached)
    {
        const struct site_node *node = &g->nodes[n];
        const struct site_members *m =
            node->now.generation == generation ? &node->now : &node->before;

        if (m->generation == generation && m->all != 0 && m->index >= best.index) {
            best = *m;
        }
    }
    return best;
}

/* Sets `origin` and `heirs` if the newest generation looks like the result of a failover, which
 * makes every member a voter. A voter that is still on the origin's data is an heir too, provided
 * that some reached node has the lead log for it to follow. */
static void find_heirs(struct view *v)
{
    node_set made = v->current & v->recovered;

    if (v->newest.all != v->newest.voters) {
        return;
    }
    v->heirs = v->current;
    if (made != 0) {
        v->origin = members_of(v->g, v->g->nodes[set_first(made)].before.generation);
        v->heirs |= only_if(v->current & v->g->lead_log, based_on(v, v->origin.generation));
    }
    v->heirs &= v->newest.voters;
}

/* Returns the newest generation that has or may have committed. A recovered generation that has had
 * a leader may have committed, even if no reached node knows so. The exception is a generation
 * whose origin is already known to be replaced: another generation made from the same data has
 * committed, so this one has not. */
static uint64_t newest_generation(const struct view *v)
{
    const struct site_group *g = v->g;
    node_set doubtful = v->recovered & ~g->committed;
    uint64_t known = 0;

    each_node(n, g->reached)
    {
        const struct site_node *node = &g->nodes[n];

        known = MAX(known, doubtful & NODE_BIT(n) ? node->before.generation : node->now.generation);
        known = MAX(known, node->successor);
    }
    uint64_t newest = known;

    each_node(n, doubtful & ~v->tentative)
    {
        if (g->nodes[n].before.generation == known) {
            newest = MAX(newest, g->nodes[n].now.generation);
        }
    }
    return newest;
}

static struct view look(const struct site_group *g)
{
    struct view v = {.g = g};
    node_set had_leader = g->committed | (g->readable & ~g->running & ~g->pending);

    each_node(n, g->reached)
    {
        v.recovered |= only_if(g->nodes[n].before.all != 0, NODE_BIT(n));
    }
    v.tentative = v.recovered & ~had_leader;
    uint64_t newest = newest_generation(&v);

    v.newest = members_of(g, newest);
    v.current = in_generation(g, newest);
    v.tentative &= ~v.current;
    v.standbys = based_on(&v, newest) & v.newest.all & ~v.newest.voters;
    find_heirs(&v);
    return v;
}

/* Every member that is left behind must be stopped or fenced. One standby may be neither, because
 * a generation needs two nodes to commit. */
static bool refuse_unfenced(const struct site_group *g, struct site_members old,
                            struct site_move *m)
{
    node_set loose = old.all & ~g->reached & ~g->fenced;

    return refuse(m, REFUSAL_UNFENCED,
                  set_size(loose & ~old.voters) > 1 ? loose : loose & old.voters);
}

/* Brings every named node into the generation of the nodes in `team`, which have been recovered
 * already. Then starts the named nodes, and waits until they serve. */
static bool join(const struct view *v, node_set team, struct site_move *m)
{
    const struct site_group *g = v->g;
    node_set outside = g->named & ~team;

    m->source = first_of(team & g->lead_log);
    return take(m, STEP_STOP, outside & ~g->stopped) ||
           take(m, STEP_TAKE_BACK, outside & v->tentative) || take(m, STEP_FOLLOW, outside) ||
           take(m, STEP_START, g->named & ~g->running) ||
           take(m, STEP_AWAIT, g->named & ~(g->serving & g->committed));
}

/* The new generation has or may have committed, so only its own voters can go on. */
static void finish(const struct site *site, const struct view *v, struct site_move *m)
{
    const struct site_group *g = v->g;
    node_set unmarked = 0;

    m->old = v->origin.all & ~g->named & ~v->current;
    each_node(n, m->old & g->readable)
    {
        const struct site_node *node = &g->nodes[n];

        /* A node whose abandoned recovery has a later generation gets no mark. It only stays
         * disabled. */
        unmarked |= only_if(node->now.generation < m->generation && node->successor < m->generation,
                            NODE_BIT(n));
    }
    (void)(refuse(m, REFUSAL_STRANGER, g->named & ~v->heirs) ||
           refuse(m, REFUSAL_TOO_FEW,
                  only_if(!is_majority(g->named, v->newest.voters), g->named)) ||
           refuse(m, REFUSAL_ARCHIVE, only_if(site->new_archive, g->named)) ||
           refuse_unfenced(g, v->origin, m) ||
           take(m, STEP_STOP_OLD, m->old & g->reached & ~g->stopped) || join(v, v->current, m) ||
           take(m, STEP_MARK, unmarked) ||
           take(m, STEP_ADMIT, only_if(!site->admitted, g->named)) ||
           take(m, STEP_CLEAN, g->named & v->recovered));
}

/* Looks for an interrupted recovery that can be continued with the named nodes, and returns the
 * nodes that it has recovered so far, or none. All named nodes must be voters of that recovery, and
 * a majority of them. If some have yet to follow, the lead log must still exist, and their own logs
 * must not end later than the recovered log. */
static node_set begun_team(const struct view *v)
{
    const struct site_group *g = v->g;

    each_node(n, g->named & v->tentative)
    {
        const struct site_node *node = &g->nodes[n];
        node_set team = in_generation(g, node->now.generation), outside = g->named & ~team;
        node_set ahead = latest(g, outside & ~v->tentative);
        bool outdated = ahead != 0 && ends_later(&g->nodes[set_first(ahead)], node);

        if ((g->named & ~node->now.voters) == 0 && is_majority(g->named, node->now.voters) &&
            (outside == 0 || ((team & g->lead_log) != 0 && !outdated))) {
            return team;
        }
    }
    return 0;
}

/* Returns the lead: the named node whose log ends last. Also sets m->source to the old member with
 * the latest tail for the lead, among those that are not fenced and whose log reaches back to the
 * end of the lead's log. m->unsaved gets the old members that have still later entries. */
static node_set choose_lead(const struct view *v, struct site_move *m)
{
    const struct site_group *g = v->g;
    node_set lead = latest(g, g->named), ahead = 0, continuing = 0;
    const struct site_node *own = &g->nodes[set_first(lead)];

    each_node(n, m->old & v->current)
    {
        ahead |= only_if(ends_later(&g->nodes[n], own), NODE_BIT(n));
        continuing |= only_if(g->nodes[n].first_index <= own->last_index, NODE_BIT(n));
    }
    m->source = latest(g, ahead & continuing & ~g->fenced);
    if (m->source != 0) {
        own = &g->nodes[set_first(m->source)];
    }
    each_node(n, ahead)
    {
        m->unsaved |= only_if(ends_later(&g->nodes[n], own), NODE_BIT(n));
    }
    return lead;
}

static bool refuse_beginning(const struct site *site, const struct view *v, struct site_move *m)
{
    const struct site_group *g = v->g;

    return refuse(m, REFUSAL_REPLACED, g->named & ~based_on(v, m->generation)) ||
           refuse(m, REFUSAL_VOTERS, g->named & v->newest.voters) ||
           refuse(m, REFUSAL_STRANGER, g->named & ~v->newest.all) ||
           refuse(m, REFUSAL_TOO_FEW, only_if(set_size(g->named) < 2, g->named)) ||
           refuse(m, REFUSAL_LEFTOVER, g->named & v->recovered & ~v->tentative) ||
           refuse(m, REFUSAL_ARCHIVE, only_if(site->new_archive, g->named & v->tentative)) ||
           refuse_unfenced(g, v->newest, m);
}

/* No new generation is known to have committed. An interrupted recovery is continued if it suits
 * the named nodes, and is taken back otherwise. The nodes are stopped first, because only a stopped
 * node can tell exactly where its log ends, and whether its recovery is pending. */
static void begin(const struct site *site, const struct view *v, struct site_move *m)
{
    const struct site_group *g = v->g;
    node_set team = begun_team(v);

    m->old = v->newest.all & ~g->named & ~team;
    node_set lead = team == 0 ? choose_lead(v, m) : 0;

    if (refuse_beginning(site, v, m) || take(m, STEP_STOP_OLD, m->old & g->reached & ~g->stopped) ||
        take(m, STEP_STOP, only_if(g->named & ~team, g->named & ~g->stopped))) {
        return;
    }
    if (team != 0) {
        join(v, team, m);
    } else if (!take(m, STEP_TAKE_BACK, g->named & v->tentative)) {
        take(m, STEP_LEAD, lead);
    }
}

/* If every named node already serves as a voter, and keeps nothing of a recovery, there is nothing
 * to do. */
static void fail_over(const struct site *site, const struct view *v, struct site_move *m)
{
    const struct site_group *g = v->g;

    if (refuse(m, REFUSAL_UNREADABLE, g->named & ~g->readable)) {
        return;
    }
    if (v->origin.all != 0 && (g->named & v->current & v->recovered) != 0) {
        finish(site, v, m);
    } else if ((g->named & ~(v->current & v->newest.voters & g->serving)) != 0) {
        begin(site, v, m);
    }
}

/* An undo needs proof that no new generation has committed. A commit takes at least two of the
 * standbys, so the proof is that all standbys but one have had no leader in a later generation.
 * Every standby counts, named or not: the named hosts serve only to find the other members. */
static void undo(const struct view *v, struct site_move *m)
{
    const struct site_group *g = v->g;
    node_set standbys = v->newest.all & ~v->newest.voters, unknown = standbys & ~g->readable;
    node_set wanted = (g->named | g->stopped | v->newest.voters) & v->newest.all;

    (void)(refuse(m, REFUSAL_COMMITTED, g->named & g->readable & ~v->standbys) ||
           refuse(m, REFUSAL_UNREADABLE, only_if((g->named & g->readable) == 0, g->named)) ||
           refuse(m, REFUSAL_UNPROVEN, only_if(set_size(unknown) > 1, unknown)) ||
           take(m, STEP_STOP, v->tentative & ~g->stopped) ||
           take(m, STEP_TAKE_BACK, v->tentative & g->readable) ||
           take(m, STEP_START, wanted & g->reached & ~v->tentative & ~g->running));
    m->old = v->newest.all & (~g->reached | v->tentative);
}

static void decide_shard(const struct site *site, const struct site_group *g, struct site_move *m)
{
    struct view v = look(g);

    *m = (struct site_move){.step = STEP_NONE, .generation = v.newest.generation};
    m->instead = set_size(v.standbys) >= 2
                     ? v.standbys
                     : only_if(is_majority(v.heirs, v.newest.voters), v.heirs);
    if (site->undo) {
        undo(&v, m);
    } else {
        fail_over(site, &v, m);
    }
}

/* A failover stops the archivers only while it is under way. After the failover the operator may
 * have started an archiver again, and a repeated command must leave that archiver alone. */
static void decide_archivers(const struct site *site, bool under_way, struct site_move *m)
{
    const struct site_group *g = &site->archivers;

    *m = (struct site_move){.step = STEP_NONE};
    if (site->undo) {
        m->old = g->named & ~g->reached;
        take(m, STEP_START_ARCHIVER, g->reached & g->stopped);
    } else if (under_way && !refuse(m, REFUSAL_UNFENCED, g->named & ~g->reached & ~g->fenced)) {
        take(m, STEP_STOP_ARCHIVER, g->reached & ~g->stopped);
    }
}

static void include(struct site_plan *plan, const struct site_move *m)
{
    if (m->refusal != REFUSAL_NONE &&
        (plan->refusal == REFUSAL_NONE || m->refusal < plan->refusal)) {
        plan->refusal = m->refusal;
    }
    if (m->step < plan->step) {
        plan->step = m->step;
    }
}

void site_decide(const struct site *site, struct site_plan *plan)
{
    struct site_move whole = {.step = STEP_NONE};

    plan->refusal = REFUSAL_NONE;
    plan->step = STEP_NONE;
    for (unsigned s = 0; s < site->n_shards; s++) {
        decide_shard(site, &site->shards[s], &plan->shards[s]);
        include(plan, &plan->shards[s]);
    }
    bool under_way = plan->step != STEP_NONE || plan->refusal == REFUSAL_UNFENCED;

    decide_archivers(site, under_way, &plan->archivers);
    include(plan, &plan->archivers);
    (void)(refuse(&whole, REFUSAL_UNKNOWN_HOST,
                  site->undo ? site->n_shards == 0 : site->unknown_host) ||
           refuse(&whole, REFUSAL_MISSING_SHARD, site->missing_shard && (under_way || site->undo)));
    include(plan, &whole);
    if (site->undo && plan->refusal == REFUSAL_NONE && plan->step == STEP_NONE) {
        for (unsigned s = 0; s <= site->n_shards; s++) {
            struct site_move *m = s < site->n_shards ? &plan->shards[s] : &plan->archivers;

            refuse(m, REFUSAL_INCOMPLETE, m->old);
            include(plan, m);
        }
    }
}
