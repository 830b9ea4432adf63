/* The decision of a failover or an undo: from the hosts' facts to the next step, or to a refusal
 * with its way out. Pure; any thread. docs/reference/failover.md gives the reasons for each rule.
 *
 * The caller surveys the hosts, runs the step that site_decide names, and surveys again. A run
 * must first cancel, on each host that it reaches, the steps of earlier runs that are still on
 * their way. */
#ifndef FLORIN_SITE_DECIDE_H
#define FLORIN_SITE_DECIDE_H

#include <stdbool.h>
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

struct site_members {
    uint64_t generation;
    uint64_t index; /* of the log entry that has them */
    node_set all, voters;
};

struct site_node {
    struct site_members now;    /* of a node that is not readable, only the generation */
    struct site_members before; /* before the recovery whose old log it keeps; else all zero */
    uint64_t successor;         /* the generation that has replaced it, or 0 */
    /* Its log, without the last entry of a pending recovery. Exact only while it does not run. */
    uint64_t first_index, last_index, last_term;
};

/* The nodes of one shard, or the archivers. Only a reached node has facts. */
struct site_group {
    node_set named;  /* on the command line */
    node_set fenced; /* the operator states that these are cut off */
    node_set reached;
    node_set readable; /* its members are known */
    node_set running;
    node_set serving;   /* it runs, and knows a leader */
    node_set stopped;   /* by a STEP_STOP, and neither enabled nor started since */
    node_set committed; /* it knows that its generation has committed */
    node_set pending;   /* it does not run, and its log ends with the entry of its recovery */
    node_set lead_log;  /* it has the lead log of its generation */
    node_set low_level; /* its feature level has no generations */
    struct site_node nodes[SITE_NODES_MAX];
};

struct site {
    bool undo;
    bool new_archive;   /* --archive is given, and this failover did not begin with it */
    bool admitted;      /* this run has done STEP_ADMIT */
    bool unknown_host;  /* a named host did not say which node it has */
    bool missing_shard; /* a shard has no named host, and does not serve */
    struct site_group archivers;
    unsigned n_shards;
    struct site_group shards[SITE_SHARDS_MAX];
};

/* In their order. Each shard finishes a step before any shard begins a later one. */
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
    REFUSAL_STRANGER, /* named nodes are not members, or not voters of the new generation */
    REFUSAL_TOO_FEW,
    REFUSAL_LEVEL,
    REFUSAL_LEFTOVER, /* standbys still keep the files of an earlier recovery */
    REFUSAL_ARCHIVE,
    REFUSAL_UNFENCED,
    REFUSAL_COMMITTED, /* of an undo, as are the following */
    REFUSAL_UNPROVEN,
    REFUSAL_INCOMPLETE, /* all is undone but on the nodes that did not answer */
    REFUSALS,
};

/* What one group does next. */
struct site_move {
    enum site_refusal refusal;
    enum site_step step;
    node_set nodes;   /* the step's, or the cause of the refusal */
    node_set source;  /* at most one: of the tail for STEP_LEAD, of the lead log for STEP_FOLLOW */
    node_set instead; /* the nodes to name after a refusal; none: only disaster recovery helps */
    node_set old;     /* the members that this failover leaves behind */
    node_set unsaved; /* of those, the ones with entries that STEP_LEAD cannot append */
    uint64_t generation; /* the newest one that has or may have committed */
};

struct site_plan {
    enum site_refusal refusal; /* the first among the groups' */
    enum site_step step;       /* without a refusal; only the groups with this step act */
    struct site_move archivers, shards[SITE_SHARDS_MAX];
};

void site_decide(const struct site *site, struct site_plan *plan);

#endif
