/* Modelled hosts for the decision of a failover: their state, the facts that they tell, and what a
 * step does to them. A step that real hosts would refuse, or that breaks a law, is a violation.
 *
 * All nodes start in one generation, the first. Each STEP_LEAD begins an attempt, which is a later
 * generation. Attempts are numbered from 1, and 0 stands for the first generation. */
#ifndef FLORIN_TESTS_FAILOVER_WORLD_H
#define FLORIN_TESTS_FAILOVER_WORLD_H

#include "cluster-config/site/decide.h"

enum { HOSTS_MAX = 8, SHARDS = 2, ATTEMPTS_MAX = 3 };

/* Of a node in an attempt. */
enum progress { PENDING, HAD_LEADER, COMMITTED, CLEANED };

struct layout {
    const char *name;
    unsigned shards, voters, standbys; /* the last two for each shard */
    unsigned attempts;                 /* that hosts remember at one time */
    bool lies;                         /* --fenced may cover a host that lives */
    bool late;                         /* a step may arrive late; one at a time */
    bool flaws; /* it also starts with each of a host's flaws, and a run may add --archive */
};

union host {
    struct {
        uint32_t dead : 1;    /* for good */
        uint32_t off : 1;     /* stopped and disabled */
        uint32_t covered : 1; /* --fenced has covered it while it was off */
        uint32_t attempt : 2, progress : 2, successor : 2;
        uint32_t votes_in : ATTEMPTS_MAX + 1; /* bit N: attempt N has it as a voter */
        uint32_t late : 4, late_attempt : 2;  /* 1 + the step that is on its way */
        /* Flaws. `stale` missed the switchover that made it a standby. */
        uint32_t stale : 1, damaged : 1, leftover : 1;
    };
    uint32_t bits;
};

struct world {
    union host hosts[HOSTS_MAX]; /* shard by shard, the first generation's voters first */
    uint8_t committed[SHARDS];   /* some attempt has committed */
    uint8_t outdated[SHARDS];    /* bit N: the first generation has taken bets since attempt N */
    uint32_t excused;            /* a host that --fenced covered has run since */
};

/* What an operator types, and who answers. The sets are over all hosts. */
struct choice {
    bool undo, new_archive;
    node_set named, silent, fenced;
};

/* The next step of a run, over all hosts. */
struct decision {
    struct choice choice;
    enum site_refusal refusal;
    enum site_step step;
    node_set nodes, sources, reached;
    node_set refused, instead; /* the hosts of the shards that were refused, and their way out */
};

constexpr int ADVISED_BITS = 20;

struct model {
    struct layout layout;
    const char *violation; /* the first one, or NULL */
    struct site_group truth[SHARDS];
    struct site site;
    struct site_plan plan;
    uint64_t advised[1 << ADVISED_BITS]; /* a cache of the hashes from which advice has led on */
};

unsigned host_count(const struct model *m);
unsigned shard_of(const struct model *m, unsigned host);
node_set hosts_of(const struct model *m, unsigned shard);
bool is_old_voter(const struct model *m, unsigned host);
bool is_running(union host h);
uint64_t world_hash(const struct world *w, uint64_t seed);
void require(struct model *m, bool holds, const char *law);

/* The latest attempt that one of these hosts knows to have committed. */
unsigned known_attempt(const struct world *w, node_set hosts);
node_set voters_of(const struct model *m, const struct world *w, unsigned shard, unsigned attempt);
/* The attempt's running nodes, if they are a majority of its voters; otherwise none. */
node_set quorum_of(const struct model *m, const struct world *w, unsigned shard, unsigned attempt);

/* world_decide tells the facts of the world that was last given to world_observe. */
void world_observe(struct model *m, const struct world *w);
struct decision world_decide(struct model *m, const struct world *w, struct choice choice);

/* Runs the step on `done`, delays it on `late`, and lets it fail on the others. False, with *w
 * undefined, if that needs more attempts than the layout has. */
bool world_step(struct model *m, struct world *w, const struct decision *d, node_set done,
                node_set late);
void world_deliver(struct world *w, unsigned host); /* its late step */
void world_kill(struct world *w, unsigned host);

/* What running nodes do by themselves. Each advances by one stage, and returns whether it could. */
bool world_advance(struct model *m, struct world *w, unsigned host);
bool world_take_bets(const struct model *m, struct world *w, unsigned shard);
void world_settle(struct model *m, struct world *w); /* advances every node as far as it goes */

/* Renumbers the attempts that some host remembers. */
void world_forget(const struct model *m, struct world *w);

#endif
