/* How much room is left where the data folder is, and what follows from it.
 *
 * The node is short of room when less than `disk_reserve` is free, and until there is a quarter
 * more than that again; and while a checkpoint waits for room. Then replica_room does what has to
 * be done. The log says so once, with the remedy. Loop thread. */
#ifndef FLORIN_ROOM_H
#define FLORIN_ROOM_H

#include <stdint.h>

#include "statemachine/base/report.h"

struct cluster_status;
struct node;

struct room {
    uint64_t free_bytes;
    bool is_short;
    bool checkpoint_waits; /* the last one found no room; it is tried again at each look */
    bool store_full;       /* ... because of store_map_bytes */
    bool store_nearly_full;
    uint64_t look_at_ms;
};

/* In each pump; looks when it is time to. 0, or -1: the replica is broken. */
int room_look(struct node *n, struct fault *fault);

/* Whether a checkpoint may be begun: not when it could take the last room from the log. */
bool room_for_checkpoint(const struct node *n);

/* Whether the memtable is large for the space left in the store. Smaller checkpoints near the
 * limit let the store fill gradually, so the warning comes in time and backups stay recent. */
bool room_wants_checkpoint(const struct node *n);

/* A checkpoint found no room, or was written. */
void room_checkpoint(struct node *n, const struct fault *no_room);

/* Fills in the sizes of the disk and the store. */
void room_status(const struct node *n, struct cluster_status *status);

/* How many bytes a state that is fetched may have. */
uint64_t room_for_copy(void *node);

#endif
