/* A modelled site for test_restore_world.c: hosts, two copies of the secrets, a remote, and what
 * happens to them besides a restore. A ledger is a set of bets, with one bit for each. One thread.
 */
#ifndef FLORIN_TEST_RESTORE_WORLD_H
#define FLORIN_TEST_RESTORE_WORLD_H

#include <jansson.h>

#include "cluster-config/archive/history.h"
#include "statemachine/types/reopening/phase.h"

enum { HOSTS = 7, VOTERS = 3, COPIES = 2, ROUNDS = 48, EVENTS_MAX = 4 * ROUNDS };
enum { MINUTE_MS = 60000, WEEK_MS = 7 * 24 * 60 * MINUTE_MS, SKEW_MS = 25000 };

/* An upload's log index is its place in the list, counted from 1, times this. The gaps leave room
 * for the bets that only a local archive has. */
constexpr int INDEXES_PER_UPLOAD = 100;

/* A damaged node does not start again. Its `ledger` is what a repair could still bring back. */
enum damage { DAMAGE_NONE, DAMAGE_UNREADABLE, DAMAGE_LOST_END };

struct node {
    bool exists;
    json_int_t id, generation;
    uint64_t ledger, clock_ms;
    enum cluster_phase phase;
    enum damage damage;
};

/* The end of the archive on an archiver's own disk. */
struct local_archive {
    int history;
    json_int_t index; /* 0: the host has no archive */
    uint64_t ledger;
};

struct host {
    struct node node, aside;
    struct local_archive archive;
    json_int_t configured_id;
    bool runs, is_off;
    json_t *staged, *record;
    uint64_t bets_at_start; /* all that had been taken when the restore of `record` began */
};

/* A state of one cluster that has reached the remote. */
struct upload {
    int history;
    uint64_t time_ms, ledger;
    bool is_live;
};

struct remote_history {
    struct archive_file base;
    json_int_t generation;
    uint64_t began_ms;
    struct host *archiver;
    bool is_rehearsal;
};

struct secrets {
    unsigned listed; /* the hosts in its files */
    unsigned known;  /* the hosts that those files must not have forgotten */
    json_int_t highest_issued;
};

struct restore_command {
    unsigned inventory, fenced;
    uint64_t time_ms; /* 0: the latest point */
    json_int_t over;
    int history; /* -1: none is named */
};

struct world {
    struct host hosts[HOSTS];
    struct secrets secrets[COPIES];
    struct remote_history histories[EVENTS_MAX];
    struct upload uploads[EVENTS_MAX];
    struct restore_command commands[ROUNDS];
    struct node placed[EVENTS_MAX];
    int n_histories, n_uploads, n_commands, n_placed, n_bets;
    uint64_t bets;              /* all that any cluster has taken */
    json_int_t live, rehearsed; /* generations; rehearsed is -1 if there is none */
    bool is_ordinary, has_failed_over;
    uint64_t now_ms;
    unsigned seed, random;
    json_t *reached; /* how often each case has occurred, over all seeds */
};

#define each_host(w) for (struct host *h = (w)->hosts; h < (w)->hosts + HOSTS; h++)
#define require(w, law, holds)                                                                     \
    do {                                                                                           \
        if (!(holds)) {                                                                            \
            fail_msg("seed %u breaks law %s: %s", (w)->seed, law, #holds);                         \
        }                                                                                          \
    } while (0)

/* A number below n. */
int world_draw(struct world *w, int n);

/* Replaces the slot by a deep copy of the value, which may be NULL. */
void world_keep(json_t **slot, json_t *value);

/* Counts a case. */
void world_reach(struct world *w, const char *name, bool occurs);

/* A node of that generation if a majority of its voters runs, or else NULL. */
struct node *world_serving(struct world *w, json_int_t generation);

/* The archiver's clock, which names the history, differs from the ledger's. */
void world_begin_history(struct world *w, const struct node *node);

/* Begins the first history of a restored cluster, unless it has one. The history counts as a
 * rehearsal's until the cluster goes live. */
void world_start_archiver(struct world *w, const struct node *node);

/* Stops the live cluster, and lets the restored one of that generation take its place. */
void world_go_live(struct world *w, json_int_t generation);

/* Returns the cluster's node, or NULL if it takes no bet. */
struct node *world_bet(struct world *w, json_int_t generation);

/* The listing of restore.h. The caller owns it. */
json_t *world_list_remote(const struct world *w);

/* The last upload up to that time, of one history, or of the live cluster if `history` is -1. */
const struct upload *world_last_upload(const struct world *w, int history, uint64_t time_ms);

uint64_t world_target_ms(const struct restore_command *c);

/* What `restore-plan` does, without the files. NULL if it refuses. */
const struct upload *world_choose_point(struct world *w, const struct restore_command *c);

void world_stop_cluster(struct world *w, json_int_t generation, bool loses_power);

/* The live site gets power for one bet. Afterwards only its archiver's host may answer. A node
 * there is lost, or is damaged and has a clock that does not show the bet. */
void world_flicker(struct world *w);

/* Lets one drawn thing happen to the site, and some time pass. */
void world_disturb(struct world *w);

#endif
