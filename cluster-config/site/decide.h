/* Decides the next step of a failover or of its undo from the hosts' facts, or refuses and says
 * what to do instead. Pure; any thread.
 *
 * A failover makes the standbys of a second site the voters of a new generation. Provided that the
 * hosts which the operator declares "fenced" are really cut off, two clusters never take bets for
 * the same players, wherever a run is interrupted. Three rules give that guarantee:
 *  - A failover begins only from standbys of the newest generation that has or may have committed,
 *    as far as the reached hosts know.
 *  - Every member that is left behind must be stopped or fenced first. One standby may be neither,
 *    because a generation needs two nodes to commit.
 *  - A recovery can be taken back until the new generation has had a leader. From then on the
 *    generation may have taken bets, so only a majority of its own voters can finish the failover.
 *
 * A node is "named" if its host is on the command line. The "lead" is the named standby with the
 * latest log. It is recovered first, and the other standbys "follow" by taking its log, the "lead
 * log". A "tail" is the entries that an old member has beyond the end of the lead's log.
 * node/datadir/facts.h lists the facts.
 *
 * Each shard finishes a step before any shard begins the next one:
 *  1. Stop and disable the members that are left behind, the archivers, and the named standbys.
 *  2. Recover the lead. It first appends what it lacks from the archive, and then a tail. The tail
 *     is from the member whose log ends last, by term and then by index, among those whose logs
 *     reach back to the end of the lead's log. Only the segments from the earlier of the two nodes'
 *     last checkpoints on are copied; `florind --log-files` lists them.
 *  3. Let the other standbys follow. Enable and start all of them, and wait until they are ready.
 *  4. Mark the members that were left behind as replaced, so that they exit with code 3 at any
 *     later start.
 *  5. Admit the shards, with retries for --timeout seconds, and remove the old logs.
 *
 * The decision keeps no state, so any run can be repeated. The caller surveys the hosts, runs the
 * step that site_decide names, and surveys again. A run must first cancel, on each host that it
 * reaches, the steps of earlier runs that are still on their way (host.h). */
#ifndef FLORIN_SITE_DECIDE_H
#define FLORIN_SITE_DECIDE_H

#include <stdint.h>

enum { SITE_SHARDS_MAX = 32, SITE_NODES_MAX = 32 };

/* Bit N stands for the node N of one group. */
typedef uint32_t node_set;

#define NODE_BIT(n)    ((node_set)1 << (n))
#define set_size(set)  ((unsigned)__builtin_popcount(set))
#define set_first(set) ((unsigned)__builtin_ctz(set))
#define each_node(n, set)                                                                          \
    for (node_set n##_left = (set), n; n##_left != 0 && ((n) = set_first(n##_left), true);         \
         n##_left &= n##_left - 1)

/* The Raft configuration of one generation, as some node knows it. */
struct site_members {
    uint64_t generation;
    uint64_t index; /* of the log entry with this configuration */
    node_set all, voters;
};

struct site_node {
    struct site_members now; /* only the generation, if the node is not readable */
    /* The members before the node's recovery, while it keeps the old log; otherwise all zero. */
    struct site_members before;
    uint64_t successor; /* the generation that has replaced it, or 0 */
    /* The extent of the node's log, without the last entry of a pending recovery. The values are
     * exact only while the node is stopped. */
    uint64_t first_index, last_index, last_term;
};

/* The nodes of one shard, or the archivers. Each set holds the nodes of which its comment is true.
 * Only a reached node has facts. */
struct site_group {
    node_set named;  /* on the command line */
    node_set fenced; /* the operator states that these are cut off */
    node_set reached;
    node_set readable; /* the node's members are known */
    node_set running;
    node_set serving;   /* runs, and knows a leader */
    node_set stopped;   /* by a STEP_STOP, and neither enabled nor started since */
    node_set committed; /* knows that its generation has committed an entry */
    node_set pending;   /* does not run, and has seen no leader since its recovery */
    node_set lead_log;  /* keeps the lead log of its generation */
    struct site_node nodes[SITE_NODES_MAX];
};

struct site {
    bool undo;
    bool new_archive;   /* --archive is given, but the failover may have begun without it */
    bool admitted;      /* this run has done STEP_ADMIT */
    bool unknown_host;  /* a named host did not say which node it has */
    bool missing_shard; /* a shard has no named host, and does not serve */
    struct site_group archivers;
    unsigned n_shards;
    struct site_group shards[SITE_SHARDS_MAX];
};

/* The steps, in their order. Each shard finishes a step before any shard begins a later step. */
enum site_step {
    STEP_STOP_OLD, /* stop and disable a node that is not named */
    STEP_STOP_ARCHIVER,
    STEP_STOP,
    STEP_TAKE_BACK, /* undo a pending recovery */
    STEP_LEAD,
    STEP_FOLLOW,
    STEP_START_ARCHIVER,
    STEP_START, /* enable and start */
    STEP_AWAIT, /* until the node is ready */
    STEP_MARK,  /* record that `generation` has replaced the node */
    STEP_ADMIT, /* give the shards their endpoints, and repair them */
    STEP_CLEAN, /* remove what the recovery has kept */
    STEP_NONE,
};

enum site_refusal {
    REFUSAL_NONE,
    REFUSAL_UNKNOWN_HOST,
    REFUSAL_MISSING_SHARD,
    REFUSAL_UNREADABLE,
    REFUSAL_REPLACED, /* named nodes are not of the newest generation */
    REFUSAL_VOTERS,   /* named nodes vote, and no failover under way has made them */
    REFUSAL_STRANGER, /* named nodes are not members, or not the new generation's voters */
    REFUSAL_TOO_FEW,
    REFUSAL_LEFTOVER, /* standbys still keep the files of an earlier recovery */
    REFUSAL_ARCHIVE,
    REFUSAL_UNFENCED,
    REFUSAL_COMMITTED, /* this and the following refusals are those of an undo */
    REFUSAL_UNPROVEN,
    REFUSAL_INCOMPLETE, /* all is undone, except on nodes that could not be inspected */
    REFUSALS,
};

/* What one group does next. */
struct site_move {
    enum site_refusal refusal;
    enum site_step step;
    node_set nodes; /* the nodes that take the step, or that cause the refusal */
    /* At most one node: it supplies the tail for STEP_LEAD, or the lead log for STEP_FOLLOW. */
    node_set source;
    /* The nodes to name after a refusal; empty if the reached nodes are not enough. */
    node_set instead;
    node_set old;        /* the members that a failover leaves behind, or an undo cannot restore */
    node_set unsaved;    /* the old members whose logs end later than the lead's with the tail */
    uint64_t generation; /* the newest generation that has or may have committed */
};

struct site_plan {
    enum site_refusal refusal; /* of those that apply, the one that comes first in the enum */
    enum site_step step;       /* valid if nothing is refused; only the groups with this step act */
    struct site_move archivers, shards[SITE_SHARDS_MAX];
};

void site_decide(const struct site *site, struct site_plan *plan);

#endif
