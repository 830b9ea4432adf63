/* Implements `recover --lead` and `recover --follow`; follow.h has the contract.
 *
 * A node can lead only if its whole log applies. The lead refuses a survivor that is no member, is
 * known to be damaged or to have another chain, or is further behind than the lead's log reaches.
 * Such a node must be left out, and replaced later.
 *
 * A follower refuses if its log ends later than the lead's did, by term and then by index, because
 * its entries may have been acknowledged. Otherwise the lead's entries replace the follower's from
 * the point where the two logs meet. A follower also refuses a lead log that is incomplete, is of
 * another cluster, does not name the follower, or is older than a generation that has replaced the
 * follower.
 *
 * The chain head covers the ledger's records, and not the balances that are stored beside them.
 * Those are checked when each survivor is opened (survivor.h), or after its start with
 * --verify-later. */
#include "node/datadir/follow.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#include "node/datadir/restored.h"

/* No node has this id, so none can start with the lead log. */
constexpr int LEAD_LOG_ID = 0;

#define LEAVE_OUT "; nothing was done. Leave it out of --other, and add a new node later"
#define REPLACE   "; nothing was done. Replace this node; see docs/operating/warm-failover.md"

/* Moves the start of the lead log, `shared`, back to an entry that the other node can have too. The
 * term counts as well as the index, because the other node's log may end in entries of a former
 * leader, which a later leader replaced. */
static int reach_back(struct survivor *s, const struct recover_other *other, struct seed *shared,
                      struct fault *fault)
{
    uint64_t oldest =
        s->log_lags ? s->last_index : MIN(log_first_index(s->log), log_snapshot(s->log)->index);

    if (other->log_only || other->divergence.index != 0) {
        return fault_set(fault, "node %s is damaged or has another chain" LEAVE_OUT, other->name);
    }
    while (shared->index > other->index || shared->term > other->term) {
        shared->index = MIN(shared->index - 1, other->index);
        if (shared->index < MAX(oldest, 1)) {
            return fault_set(fault, "node %s is too far behind for this node's log" LEAVE_OUT,
                             other->name);
        }
        if (log_term_at(s->log, shared->index, &shared->term, fault) != 0) {
            return -1;
        }
    }
    return 0;
}

static int by_id(const void *a, const void *b)
{
    const struct configuration_member *x = a, *y = b;

    return (x->id > y->id) - (x->id < y->id);
}

int follow_lead(struct survivor *s, const struct recover_options *o, struct seed seed,
                struct disk *own, struct disk *shared, struct fault *fault)
{
    struct configuration_member members[CONFIG_MEMBERS_MAX + 1] = {seed.members[0]};
    char addresses[CONFIG_MEMBERS_MAX][MEMBER_ADDRESS_MAX] = {0};
    uint64_t id, rank = 0;

    if (!s->tried.applies) {
        return fault_set(fault, "this node cannot apply its whole log, so it cannot lead; nothing "
                                "was done. Recover it without --lead");
    }
    for (size_t i = 0; i < o->n_others; i++) {
        if (slice_number(slice_of(o->others[i].name), &id) != 0 ||
            !survivor_address_of(s, id, addresses[i])) {
            return fault_set(fault, "node %s is not a member" LEAVE_OUT, o->others[i].name);
        }
        if (id != s->config->node_id) {
            members[seed.n_members++] =
                (struct configuration_member){id, addresses[i], MEMBER_VOTER};
            rank += id < s->config->node_id;
        }
    }
    if (seed.n_members < 2 || seed.n_members > CONFIG_MEMBERS_MAX) {
        return fault_set(fault, "--lead needs 1 to %d other nodes in --other",
                         CONFIG_MEMBERS_MAX - 1);
    }
    qsort(members, seed.n_members, sizeof *members, by_id);
    seed.members = members;
    /* A generation is a time in ms. Two survivors that are told to lead in the same millisecond
     * must not get the same generation, so each adds its rank among the members. */
    seed.generation = roundup(seed.generation, (uint64_t)CONFIG_MEMBERS_MAX) + rank;
    /* The level decides what the last entry holds, and both logs must end alike. */
    seed.feature_level = MAX(seed.feature_level, s->tried.feature_level);

    struct seed end = seed;

    end.identity.node_id = LEAD_LOG_ID;
    end.index = s->last_index;
    end.term = s->last_term;
    memcpy(end.head, s->tried.head, sizeof end.head);
    for (size_t i = 0; i < o->n_others; i++) {
        if (reach_back(s, &o->others[i], &end, fault) != 0) {
            return -1;
        }
    }
    return seed_write(&seed, own, fault) != 0 ? -1 : seed_write(&end, shared, fault);
}

/* Leaves seed->lead open, also after a failure. */
static int read_lead(const struct survivor *s, struct disk *shared, struct seed *seed,
                     struct fault *fault)
{
    struct log_identity identity = seed->identity;
    struct lineage lineage;
    struct fault why = {"a part is missing"};
    bool described = lineage_read(shared, &lineage, &why) == 0 && lineage.generation != 0 &&
                     restored_read(shared, &seed->restoration, &why) == 0 &&
                     seed->restoration.source[0] != '\0';

    if (described && strcmp(seed->restoration.source, s->cluster_name) != 0) {
        return fault_set(fault,
                         "that lead recovered cluster %s, and this node belongs to %s; nothing was "
                         "done. Use the lead of this node's shard, or replace this node",
                         seed->restoration.source, s->cluster_name);
    }
    identity.node_id = LEAD_LOG_ID;
    if (!described || log_open(&seed->lead, shared, &identity, NULL, NULL, &why) != 0 ||
        !seed_is_whole(seed->lead)) {
        return fault_set(fault,
                         "%s is not a whole copy of the lead's before-recovery/lead (%.*s); "
                         "nothing was done. Copy it again",
                         shared->where(shared->impl), (int)strcspn(why.text, ";"), why.text);
    }
    if (lineage.generation < s->lineage.successor) {
        return fault_set(fault,
                         "generation %" PRIu64 " has replaced that lead; nothing was done. Follow "
                         "the lead of that generation, or replace this node",
                         s->lineage.successor);
    }
    seed->generation = lineage.generation;
    return 0;
}

/* Checks that the follower's log can be joined to the lead log, and that the follower has nothing
 * newer. One common entry is enough, because Raft logs that share an entry are equal up to that
 * entry. `end` is the index of the lead's last entry from before the recovery. */
static int check_logs_meet(struct survivor *s, struct log *lead, uint64_t end, struct fault *fault)
{
    const struct log_snapshot *start = log_snapshot(lead);
    uint64_t joint = MAX(start->index, s->applied_index), ours = s->applied_term, theirs;
    char address[MEMBER_ADDRESS_MAX];

    if (log_term_at(lead, end, &theirs, fault) != 0) {
        return -1;
    }
    if (joint > end || s->last_term > theirs || (s->last_term == theirs && s->last_index > end)) {
        return fault_set(fault, "this node has entries that the lead lacks; nothing was done. Undo "
                                "that recovery and lead from here, or replace this node; see "
                                "docs/operating/warm-failover.md");
    }
    if (!configuration_address(slice_of_bytes(&start->configuration), s->config->node_id,
                               address)) {
        return fault_set(fault, "the lead was not given this node in --other" REPLACE);
    }
    if (s->last_index < joint) {
        return fault_set(fault, "this node is further behind than the lead was told" REPLACE);
    }
    if ((joint > s->applied_index && log_term_at(s->log, joint, &ours, fault) != 0) ||
        log_term_at(lead, joint, &theirs, fault) != 0) {
        return -1;
    }
    return ours == theirs ? 0 : fault_set(fault, "this node's log differs from the lead's" REPLACE);
}

static int check_chain(struct survivor *s, const struct seed *seed, struct disk *own, uint64_t end,
                       struct fault *fault)
{
    struct trial_findings found;
    struct log *log;

    if (log_open(&log, own, &seed->identity, NULL, NULL, fault) != 0) {
        return -1;
    }
    int rc = trial_examine(s->machine, log, end, &found, fault);
    struct slice head = {(const char *)found.head, sizeof found.head};

    log_close(log);
    if (rc == 0 && !(found.applies &&
                     slice_equal(head, slice_of_bytes(&log_snapshot(seed->lead)->manifest)))) {
        return fault_set(fault, "this node does not reach the lead's chain head; nothing was done. "
                                "Either may be faulty; see " DIVERGENCE_RUNBOOK);
    }
    return rc;
}

int follow_join(struct survivor *s, struct disk *own, struct disk *shared, struct fault *fault)
{
    struct seed seed = survivor_seed(s);
    bool failed = read_lead(s, shared, &seed, fault) != 0;

    if (!failed) {
        uint64_t end = log_last_index(seed.lead) - 1;

        seed.vote_term = log_term(seed.lead);
        failed = check_logs_meet(s, seed.lead, end, fault) != 0 ||
                 seed_write(&seed, own, fault) != 0 || check_chain(s, &seed, own, end, fault) != 0;
    }
    log_close(seed.lead);
    return failed ? -1 : 0;
}
