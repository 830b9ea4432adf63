/* Has what the machine keeps in memory read on a thread of its own (machine.h): the filter of known
 * ids after a start, after another state was installed, and whenever it was full; and once after
 * those, players with their balances. Ids come first: without the filter each new one must be
 * looked for in every run of the store. When it has nothing to read, the thread saves the filter.
 * Last of all it finds the open items of staff's queues.
 *
 * Loop thread. */
#ifndef FLORIN_RECALL_H
#define FLORIN_RECALL_H

#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdint.h>

#include "statemachine/machine.h"

struct node;

enum recalled { RECALL_NOTHING, RECALL_IDS, RECALL_PLAYERS, RECALL_QUEUES, RECALL_SAVE };

struct recall {
    bool has_players;   /* of this machine, as many as it wanted */
    enum recalled busy; /* the thread is there: what follows is its own until it has ended */
    pthread_t thread;
    bool awaited;    /* the node serves nobody before it has ended, or some seconds later */
    bool goes_first; /* nothing is applied before all was read, or until then: */
    uint64_t first_until_ms;
    atomic_bool stop, ended;
    int rv;
    struct fault fault;
    uint64_t began_ms;
    uint64_t save_from_ms;   /* after a save that failed */
    uint64_t queues_from_ms; /* after a reading */
    bool lacks_memory;       /* as last logged */

    struct bytes filling; /* the thread's */
    struct bytes part;
    atomic_bool part_full; /* it is the loop's: until it says `taken` */
    sem_t taken;
};

/* At a start, before anybody is served: ids for a second at most, as they grow with the ledger; and
 * if they are in, players for a few. Who starts from a cold disk would else be up a little sooner,
 * with bets that take seconds. */
void recall_start(struct node *n);

/* Another state was installed: what was committed since then is applied once ids and players are in
 * memory, or some seconds later, or this node leads. It would else look for each of them on a cold
 * disk. */
void recall_first(struct node *n);

/* Once a turn: takes over what was read, and begins if there is something to read. */
void recall_look(struct node *n);

/* Before the machine is closed. Waits for the thread, which looks whether to stop every few
 * thousand records. */
void recall_stop(struct node *n);

#endif
