/* A cluster that has lost its majority for good: one survivor becomes the seed of a new one,
 * offline.
 *
 * Guarantees: without `yes` nothing is changed but what a start of the node would change. A node
 * that runs, whose data is damaged or whose ledger does not verify is refused. The old log
 * and a copy of the state are kept under before-recovery/ in the data folder; the change itself is
 * one rename: it has happened or it has not. The state is never written. The new cluster starts
 * closed, because it may lack exclusions and payouts that were acknowledged.
 *
 * What it decides: all entries of the survivor's log count, also those that no majority is known to
 * have had: each may have been acknowledged, and to apply one that was not harms nobody, for its
 * client does not know either and asks again with the same id. What never reached this log is lost:
 * so the survivor whose log ends last, by term and then by index, is the one to recover from. */
#ifndef FLORIN_RECOVER_H
#define FLORIN_RECOVER_H

#include "cluster-config/config/config.h"
#include "consensus/log/log.h"
#include "node/datadir/skip.h"

struct recover_other {
    char name[64];
    uint64_t term, index;         /* of the last entry in its log; term 0: not known */
    struct divergence divergence; /* its index and hash */
    bool stopped_early;           /* its replay failed at an entry, and showed no divergence */
    bool is_old_copy;
    bool log_only; /* its state can't be opened, or its replay was killed: */
    struct fault why;
};

struct recover_options {
    const struct florin_config *config;
    const char *cluster_id; /* of the new cluster; NULL: the same, with a new generation */
    const char *archive;    /* a directory whose newer entries are appended, or NULL */
    const char *identity;   /* the path of its private keys, or NULL */
    const char *follow;     /* a copy of the lead log (follow.h), or NULL */
    const char *tail;       /* a copy of the log of another node of this generation, or NULL */
    uint64_t tail_node;     /* that node's id */
    uint64_t replaced_by;   /* only record that this generation has replaced the node; 0: no */
    bool lead;              /* the others stay members, and will follow */
    bool force;             /* lead although a majority of the old voters answers */
    bool undo;              /* take back a recovery whose generation has not committed */
    bool yes;
    bool verify_later; /* the state is not read whole, nor copied: the running node verifies it */
    struct recover_other others[CONFIG_MEMBERS_MAX]; /* what other survivors said */
    size_t n_others;
    struct skips skips;   /* of commands */
    bool overrule_leader; /* keep a chain that differs from the leader's */
};

/* "NODE:TERM/INDEX", as the first part of a recovery prints it, with "?" for a term that is not
 * known, and then "/INDEX-HASH" if the node differs from its leader. 0, or -1 with the fault. */
int recover_parse_other(const char *text, struct recover_other *other, struct fault *fault);

/* The same from another survivor's data folder, when it is on this machine. Its log is enough where
 * its state can't be opened. */
int recover_read_other(const struct florin_config *config, bool verify_later,
                       struct recover_other *other, struct fault *fault);

/* Says on stdout what it finds and does. 0, or -1 with the fault. */
int node_recover(const struct recover_options *options, struct fault *fault);

#endif
