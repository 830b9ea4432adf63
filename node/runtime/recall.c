/* pthread_setname_np */
#define _GNU_SOURCE

#include "node/runtime/recall.h"

#include <stdlib.h>
#include <unistd.h>

#include "consensus/os/background.h"
#include "node/runtime/node_private.h"
#include "node/datadir/filter_file.h"
#include "statemachine/saved_filter.h"

enum { IDS_MOST_MS = 1000, PLAYERS_MOST_MS = 8000, LOOK_US = 100 }; /* of a start */
enum { SAVE_RETRY_MS = 600000 };
enum { QUEUES_RETRY_MS = 10000, QUEUES_REST = 100 }; /* times as long as the reading took */

/* ---- the thread ---- */

static void end(struct node *n, int rv)
{
    n->recall.rv = rv;
    n->recall.ended = true;
    node_wake(n);
}

/* Hands the part over once the loop has taken the one before, and goes on with that one's memory.
 * False: no more are wanted. */
static bool hand_over(void *context)
{
    struct node *n = context;
    struct recall *r = &n->recall;
    struct bytes taken;

    while (sem_wait(&r->taken) != 0) {
    }
    taken = r->part;
    r->part = r->filling;
    r->filling = taken;
    bytes_clear(&r->filling);
    r->part_full = true;
    node_wake(n);
    return !r->stop;
}

static void *read_players(void *context)
{
    struct node *n = context;
    struct recall *r = &n->recall;

    pthread_setname_np(pthread_self(), "players"); /* for `top -H` and profilers */
    if (!r->awaited) {
        background_begin(BACKGROUND_NICE);
    }
    end(n, machine_read_players(n->machine, &r->filling, hand_over, n, &r->fault));
    return NULL;
}

static void *read_ids(void *context)
{
    struct node *n = context;
    struct recall *r = &n->recall;

    pthread_setname_np(pthread_self(), "known-ids");
    if (!r->awaited) {
        background_begin(BACKGROUND_NICE);
    }
    end(n, machine_read_ids(n->machine, &r->stop, &r->fault));
    return NULL;
}

static void *read_queues(void *context)
{
    struct node *n = context;

    pthread_setname_np(pthread_self(), "queues");
    background_begin(BACKGROUND_NICE);
    end(n, machine_read_queues(n->machine, &n->recall.stop, &n->recall.fault));
    return NULL;
}

static void *save_filter(void *context)
{
    struct node *n = context;
    struct recall *r = &n->recall;

    pthread_setname_np(pthread_self(), "save-filter");
    background_begin(BACKGROUND_NICE);
    end(n, filter_file_save(n->config.data_dir, n->machine, &n->pressure, &r->stop, &r->fault));
    return NULL;
}

static const struct {
    void *(*run)(void *node);
    const char *done;
} jobs[] = {
    [RECALL_IDS] = {read_ids, "all known ids were read"},
    [RECALL_PLAYERS] = {read_players, "players and balances were read"},
    [RECALL_QUEUES] = {read_queues, "the open items of the queues were read"},
    [RECALL_SAVE] = {save_filter, "saved the filter of ids"},
};

/* ---- the loop ---- */

static void begin(struct node *n, enum recalled what)
{
    struct recall *r = &n->recall;

    r->busy = what;
    r->stop = r->ended = r->part_full = false;
    r->began_ms = node_now_ms(n);
    bytes_init(&r->part);
    bytes_init(&r->filling);
    sem_init(&r->taken, 0, 1);
    if (pthread_create(&r->thread, NULL, jobs[what].run, n) != 0) {
        r->busy = RECALL_NOTHING; /* the ids are tried again at the next look */
        if (what == RECALL_PLAYERS) {
            r->has_players = true; /* they come as they play */
        }
    }
}

/* Whether there was one. */
static bool take_part(struct node *n)
{
    struct recall *r = &n->recall;

    if (!r->part_full) {
        return false;
    }
    if (!r->stop && !machine_take_players(n->machine, &r->part)) {
        r->stop = r->has_players = true;
    }
    r->part_full = false;
    sem_post(&r->taken);
    return true;
}

/* Not waited for: it may need some time for its last steps. */
static bool joined(struct recall *r)
{
    return r->ended && pthread_tryjoin_np(r->thread, NULL) == 0;
}

/* The thread is gone. */
static void finish(struct node *n)
{
    struct recall *r = &n->recall;
    const enum recalled what = r->busy;

    take_part(n); /* the last one */
    r->busy = RECALL_NOTHING;
    r->awaited = false;
    sem_destroy(&r->taken);
    bytes_release(&r->part);
    bytes_release(&r->filling);
    if (r->rv < 0 && what == RECALL_SAVE) {
        r->save_from_ms = node_now_ms(n) + SAVE_RETRY_MS;
        report(n->reporter, LEVEL_WARN, "node",
               "cannot save the filter of ids: bets will be slow for longer after a start",
               "why=\"%s\"", r->fault.text);
        return;
    }
    if (r->rv < 0) {
        node_fatal(n, &r->fault);
    }
    if (what == RECALL_IDS && r->rv == 1) {
        machine_end_read_ids(n->machine);
    }
    if (what == RECALL_QUEUES && r->rv == 1) {
        machine_end_read_queues(n->machine);
    }
    if (what == RECALL_QUEUES && !r->stop) {
        r->queues_from_ms =
            node_now_ms(n) + QUEUES_RETRY_MS + QUEUES_REST * (node_now_ms(n) - r->began_ms);
    }
    r->has_players = r->has_players || (what == RECALL_PLAYERS && !r->stop);
    if (what == RECALL_PLAYERS ? r->has_players : r->rv == 1) {
        report(n->reporter, LEVEL_DEBUG, "node", jobs[what].done, "duration_ms=%llu",
               (unsigned long long)(node_now_ms(n) - r->began_ms));
    }
}

static bool should_save(struct node *n)
{
    return saved_filter_is_due(n->machine) && !n->recall.goes_first &&
           node_now_ms(n) >= n->recall.save_from_ms &&
           n->room.free_bytes > machine_filter_bytes(n->machine) + 2 * n->config.disk_reserve_bytes;
}

static void watch_memory(struct node *n)
{
    const bool lacks = machine_filter_lacks_memory(n->machine);

    if (lacks && !n->recall.lacks_memory) {
        report(n->reporter, LEVEL_WARN, "node",
               "no memory for a larger filter of ids: bets will slow down as the ledger grows",
               "filter_bytes=%llu remedy=\"restart this node with twice the memory; see "
               "docs/operating/sizing.md\"",
               (unsigned long long)machine_filter_bytes(n->machine));
    }
    n->recall.lacks_memory = lacks;
}

static void go_on(struct node *n)
{
    struct recall *r = &n->recall;

    if (r->busy != RECALL_NOTHING) {
        take_part(n);
    }
    if (r->busy != RECALL_NOTHING && joined(r)) {
        finish(n);
    }
    /* While it reads, the store can't use old pages again, and grows. */
    if (n->room.is_short) {
        r->stop = true;
        return;
    }
    if (r->busy == RECALL_QUEUES && machine_may_read_ids(n->machine)) {
        r->stop = true; /* bets need those */
    }
    if (r->busy != RECALL_NOTHING || n->install_ready) {
        return; /* that state is to go */
    }
    if (machine_may_read_ids(n->machine)) {
        begin(n, RECALL_IDS);
    } else if (!r->has_players) {
        begin(n, RECALL_PLAYERS);
    } else if (should_save(n)) {
        begin(n, RECALL_SAVE);
    } else if (!r->goes_first && machine_may_read_queues(n->machine) &&
               node_now_ms(n) >= r->queues_from_ms) {
        begin(n, RECALL_QUEUES);
    }
}

/* Nobody's bet is answered before the leader has applied it. */
static bool leads(const struct node *n)
{
    return driver_is_leader(replica_driver(n->replica));
}

void recall_look(struct node *n)
{
    struct recall *r = &n->recall;
    struct fault fault;

    if (machine_tidy_queues(n->machine, &fault) != 0) {
        node_fatal(n, &fault);
    }
    go_on(n);
    watch_memory(n);
    if (r->goes_first && ((r->busy == RECALL_NOTHING && r->has_players) || n->room.is_short ||
                          leads(n) || node_now_ms(n) >= r->first_until_ms)) {
        r->goes_first = false;
        node_wake(n); /* what has waited is applied now */
    }
}

void recall_first(struct node *n)
{
    n->recall.goes_first = true;
    n->recall.first_until_ms = node_now_ms(n) + PLAYERS_MOST_MS;
}

static void begin_awaited(struct node *n, enum recalled what, uint64_t until_ms)
{
    struct recall *r = &n->recall;

    r->awaited = true;
    begin(n, what);
    while (r->busy != RECALL_NOTHING && node_now_ms(n) < until_ms) {
        if (take_part(n)) {
            continue;
        }
        if (joined(r)) {
            finish(n);
        } else {
            usleep(LOOK_US);
        }
    }
}

void recall_start(struct node *n)
{
    uint64_t now_ms = node_now_ms(n);

    if (machine_may_read_ids(n->machine)) {
        begin_awaited(n, RECALL_IDS, now_ms + IDS_MOST_MS);
    }
    if (n->recall.busy == RECALL_NOTHING && node_now_ms(n) < now_ms + PLAYERS_MOST_MS) {
        begin_awaited(n, RECALL_PLAYERS, now_ms + PLAYERS_MOST_MS);
    }
}

void recall_stop(struct node *n)
{
    struct recall *r = &n->recall;

    if (r->busy != RECALL_NOTHING) {
        r->stop = true;
        sem_post(&r->taken);
        pthread_join(r->thread, NULL);
        finish(n);
    }
    r->has_players = false;
    r->queues_from_ms = 0;
}
