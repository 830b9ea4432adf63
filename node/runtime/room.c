#include "node/runtime/room.h"

#include <errno.h>
#include <sys/param.h>
#include <sys/statvfs.h>

#include "node/runtime/node_private.h"

enum { LOOK_EVERY_MS = 1000, STORE_WARNING_PERCENT = 75, HOLD_RESERVES = 4 };

/* What somebody without privileges may still use. A disk that can't be asked is not full: what else
 * is wrong with it the log's next write will say. */
static uint64_t free_bytes(const struct node *n)
{
    struct statvfs fs;

    if (statvfs(n->config.data_dir, &fs) != 0) {
        return UINT64_MAX;
    }
    return (uint64_t)fs.f_bavail * fs.f_frsize;
}

/* Warns before the store reaches its limit, and tells the backup service how much space is left. */
static void check_store(struct node *n)
{
    struct room *room = &n->room;
    uint64_t used = machine_copy_bytes(n->machine), limit = n->config.store_map_bytes;
    uint64_t on_disk = room->free_bytes - MIN(room->free_bytes, n->config.disk_reserve_bytes);
    bool nearly_full = used * 100 >= limit * STORE_WARNING_PERCENT;
    const struct vault_space space = {
        .store_bytes = used,
        .free_bytes = MIN(on_disk, limit - MIN(limit, used)),
        .checkpoints_blocked = room->checkpoint_waits || !room_for_checkpoint(n),
    };

    if (nearly_full && !room->store_nearly_full) {
        report(n->reporter, LEVEL_WARN, "node",
               "the store is nearly full: checkpoints stop at the limit",
               "store_bytes=%llu store_map_bytes=%llu remedy=\"raise store_map_bytes and restart "
               "the node\"",
               (unsigned long long)used, (unsigned long long)limit);
    }
    room->store_nearly_full = nearly_full;
    vault_set_space(n->vault, &space);
    verifier_look(&n->verifier, node_now_ms(n), space.free_bytes);
}

static void judge(struct node *n)
{
    struct room *room = &n->room;
    uint64_t reserve = n->config.disk_reserve_bytes;
    uint64_t enough = room->is_short ? reserve + reserve / 4 : reserve;
    bool is_short = room->free_bytes < enough || room->checkpoint_waits;

    check_store(n);
    if (is_short && !room->is_short && room->store_full) {
        report(n->reporter, LEVEL_ERROR, "node",
               "the store is full: writes get 503 unless a majority of the voters has space",
               "store_map_bytes=%llu remedy=\"raise store_map_bytes and restart the node\"",
               (unsigned long long)n->config.store_map_bytes);
    } else if (is_short && !room->is_short) {
        report(n->reporter, LEVEL_WARN, "node",
               "the disk is nearly full: writes get 503 unless a majority of the voters has space",
               "data_dir=%s free_bytes=%llu disk_reserve_bytes=%llu remedy=\"free space or enlarge "
               "the disk; no restart is needed; see docs/operating/storage-space.md\"",
               n->config.data_dir, (unsigned long long)room->free_bytes,
               (unsigned long long)reserve);
    } else if (!is_short && room->is_short) {
        report(n->reporter, LEVEL_INFO, "node", "the disk has room again",
               "data_dir=%s free_bytes=%llu", n->config.data_dir,
               (unsigned long long)room->free_bytes);
    }
    room->is_short = is_short;
}

bool room_for_checkpoint(const struct node *n)
{
    return n->room.free_bytes >= n->config.disk_reserve_bytes / 2;
}

bool room_wants_checkpoint(const struct node *n)
{
    uint64_t limit = n->config.store_map_bytes, changes = machine_new_changes_bytes(n->machine);

    return changes >= limit / 64 && machine_copy_bytes(n->machine) + 8 * changes >= limit;
}

/* Entries held for the archiver or a member go long before anything else runs short of space. */
static void review_log(struct node *n)
{
    bool disk_low = n->room.free_bytes < HOLD_RESERVES * n->config.disk_reserve_bytes;

    replica_set_disk_free(n->replica, n->room.free_bytes, disk_low);
    if (log_server_review(n->log_server, disk_low)) {
        replica_continue_cut(n->replica);
    }
}

int room_look(struct node *n, struct fault *fault)
{
    uint64_t now = node_now_ms(n);
    uint64_t forgetful, index;

    if (now < n->room.look_at_ms) {
        return 0;
    }
    n->room.look_at_ms = now + LOOK_EVERY_MS;
    n->room.free_bytes = free_bytes(n);
    replica_set_archived(n->replica, log_server_archived_ms(n->log_server));
    judge(n);
    /* An empty node is about to get another's books. */
    replica_set_books_in_order(n->replica, n->verifier.books == BOOKS_IN_ORDER &&
                                               machine_applied_index(n->machine) > 0);
    if (n->room.checkpoint_waits && !checkpointer_busy(n->checkpointer) && room_for_checkpoint(n)) {
        checkpointer_start(n->checkpointer, n->machine);
    }
    review_log(n);
    n->genesis.refused = false;
    forgetful = driver_forgetful(replica_driver(n->replica), &index);
    if (forgetful != 0) {
        births_went(n->births, forgetful, index);
    }
    births_tell(n->births, machine_applied_index(n->machine));
    return replica_room(n->replica, n->room.is_short, fault);
}

void room_checkpoint(struct node *n, const struct fault *no_room)
{
    if (no_room != NULL && !n->room.checkpoint_waits) {
        report(n->reporter, LEVEL_WARN, "node",
               "out of storage space: checkpoint postponed; changes stay in the Raft log and in "
               "memory",
               "why=\"%s\" remedy=\"free space, or raise store_map_bytes; see "
               "docs/operating/storage-space.md\"",
               no_room->text);
    } else if (no_room != NULL) {
        report(n->reporter, LEVEL_DEBUG, "node", "a checkpoint retry failed", "why=\"%s\"",
               no_room->text);
    }
    n->room.store_full = no_room != NULL && store_lmdb_map_is_full(no_room);
    if (n->room.checkpoint_waits != (no_room != NULL)) {
        n->room.checkpoint_waits = no_room != NULL;
        n->room.look_at_ms = no_room != NULL ? n->room.look_at_ms : 0;
        judge(n);
    }
}

void room_status(const struct node *n, struct cluster_status *status)
{
    status->disk_free_bytes = n->room.free_bytes;
    status->disk_reserve_bytes = n->config.disk_reserve_bytes;
    status->store_bytes = machine_copy_bytes(n->machine);
    status->store_limit_bytes = n->config.store_map_bytes;
    status->store_nearly_full = n->room.store_nearly_full;
    status->store_full = n->room.store_full;
}

uint64_t room_for_copy(void *node)
{
    const struct node *n = node;
    uint64_t bytes = free_bytes(n);

    return bytes > n->config.disk_reserve_bytes ? bytes - n->config.disk_reserve_bytes : 0;
}
