/* Restores one stopped node into a new generation, from a plan (cluster-config/archive/plan.h).
 *
 * A node that was already restored from this plan is refused, even with --force, so that repeating
 * the command cannot drop what the new cluster has booked since. A drill copy is the exception.
 *
 * Damage may be the reason for the restore. A generation that cannot be read is then not protected,
 * and transactions that cannot be read need --force (last_transaction.h). The old data
 * is never deleted, so the disk needs room for both states. The old log is moved first and the new
 * log is placed last, so a restore that is killed in between leaves a node that does not start.
 *
 * The plan's verification of the books counts only if this node starts from the backup that the
 * plan has verified. Another backup could reach the same hash chain with other balances, and so is
 * verified here, or after the start with --verify-later. */
#include "node/datadir/restore_planned.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "api/adapters/registry.h"
#include "api/monitor/secrets.h"
#include "cluster-config/archive/plan.h"
#include "cluster-config/archive/point.h"
#include "node/datadir/format.h"
#include "node/datadir/last_transaction.h"
#include "node/datadir/lineage.h"
#include "node/datadir/operator_key.h"
#include "node/datadir/restored.h"
#include "node/os/folders.h"

constexpr int PATH_BYTES = CONFIG_PATH_MAX + 64;

/* Refuses if the node has a transaction from after the plan was made, because the plan's author
 * cannot have meant to drop it. A generation's number is the time of its plan, in ms. */
static int check_age(const struct florin_config *c, struct disk *log, uint64_t generation,
                     struct fault *fault)
{
    char planned[ARCHIVE_TIME_BYTES], last[ARCHIVE_TIME_BYTES];
    uint64_t last_ms;
    struct fault why;

    if (last_transaction_ms(c, log, &last_ms, &why) != 0) {
        /* The text after the semicolon is the remedy for a node that is to run on this data. */
        return fault_set(fault,
                         "cannot tell whether this node has a transaction from after the plan was "
                         "made; nothing was done. If the plan is current, add --force, which sets "
                         "the old data aside unread. The cause: %.*s",
                         (int)strcspn(why.text, ";"), why.text);
    }
    if (last_ms <= generation) {
        return 0;
    }
    return fault_set(fault,
                     "the plan was made at %s, and this node has a later transaction, of %s; "
                     "nothing was done. To keep its data, use `florinctl recover`; see "
                     "docs/operating/restoring-by-hand.md#give-up-a-restore. To drop everything "
                     "after the plan's point, add --force",
                     archive_time(generation, planned), archive_time(last_ms, last));
}

/* Locks the old log, if there is one, so that the node cannot start meanwhile. */
static int claim_old_data(const struct florin_config *c, uint64_t generation, bool force,
                          struct disk *disk, struct fault *fault)
{
    struct lineage old = {0};
    struct restoration made = {0};
    char path[PATH_BYTES];
    struct fault ignored; /* damage may be the reason for the restore */

    node_folder(c, "raft", path, sizeof path);
    int rv = disk_posix_open(disk, path);

    if (rv != 0) {
        *disk = (struct disk){0};
        return rv == -ENOENT
                   ? 0
                   : fault_set(fault, "can't open the folder %s: %s%s", path, strerror(-rv),
                               rv == -EBUSY ? ": this node runs; stop it first" : "");
    }
    (void)lineage_read(disk, &old, &ignored);
    (void)restored_read(disk, &made, &ignored);
    if (old.generation == generation && !made.drill) {
        return fault_set(fault, "this node was already restored from this plan; nothing was done. "
                                "Start it. To go back again, make a new plan for all nodes");
    }
    if (lineage_latest(old) > generation) {
        return fault_set(fault,
                         "this plan is of generation %" PRIu64 ", and this node has seen %" PRIu64
                         "; nothing was done. Use the latest plan, or make a new one",
                         generation, lineage_latest(old));
    }
    return force || made.drill ? 0 : check_age(c, disk, generation, fault);
}

/* Moves the old data aside. The log goes first, because a node does not start without its log. A
 * restore that is killed midway thus leaves nothing that could run on half of its data. */
static int set_aside(const struct florin_config *c, struct fault *fault)
{
    static const char *const names[] = {"raft",    "raft.new",   "state",
                                        "reports", "unverified", "before-recovery"};
    char aside[PATH_BYTES] = "", from[PATH_BYTES], to[PATH_BYTES + 32];

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        node_folder(c, names[i], from, sizeof from);
        if (access(from, F_OK) != 0) {
            continue;
        }
        if (aside[0] == '\0') {
            node_folder(c, "before-restore.XXXXXX", aside, sizeof aside);
            if (mkdtemp(aside) == NULL) {
                return fault_set(fault, "can't make %s: %s", aside, strerror(errno));
            }
            printf("the old data is kept in %s\n", aside);
        }
        snprintf(to, sizeof to, "%s/%s", aside, names[i]);
        if (rename(from, to) != 0) {
            return fault_set(fault, "can't move %s to %s: %s", from, to, strerror(errno));
        }
        if (folder_sync(aside, fault) != 0 || folder_sync(c->data_dir, fault) != 0) {
            return -1;
        }
    }
    return 0;
}

/* What an open point borrows. */
struct origin {
    struct archive_target target;
    struct archive_remote remote;
    char file[ARCHIVE_PATH_MAX];
    char stage[PATH_BYTES]; /* an archive is replayed there, so that its state needs no copy */
};

static int open_point(const struct planned_restore *given, const struct plan_point *wanted,
                      struct origin *origin, struct point *point, struct fault *fault)
{
    const struct archive_options options = {
        .shard = wanted->shard, .history = wanted->from, .identity = given->identity};

    if (given->remote != NULL &&
        archive_remote_open(&origin->remote, given->remote, given->source, fault) != 0) {
        return -1;
    }
    if (!archive_is_directory(given->source)) {
        return point_find_backup(point, given->source, fault);
    }
    if (archive_history_cluster(wanted->from) == NULL) {
        return point_find_backup(
            point, archive_path(origin->file, "%s/%s", given->source, wanted->from), fault);
    }
    if (archive_target_read(&origin->target, given->source, &options, fault) != 0 ||
        folder_make(origin->stage, fault) != 0) {
        return -1;
    }
    origin->target.work_dir = origin->stage;
    origin->target.seq = wanted->seal.seq;
    origin->target.index = wanted->seal.applied_index;
    /* A partial download needs no check here: the plan's digest proves that nothing was missed. */
    origin->target.remote = NULL;
    if (given->remote != NULL) {
        origin->target.remote = &origin->remote;
        origin->target.base_index = wanted->base_index != 0 ? wanted->base_index : UINT64_MAX;
    }
    return point_open_archive(point, &origin->target, fault);
}

static int check_fitness(const struct florin_config *c, struct machine *m,
                         const struct keyring *ring, struct fault *fault)
{
    struct statvfs disk;

    if (statvfs(c->data_dir, &disk) == 0 &&
        (uint64_t)disk.f_bavail * disk.f_frsize < c->disk_reserve_bytes) {
        return fault_set(fault,
                         "%s has no room for the restored data and disk_reserve; nothing was done",
                         c->data_dir);
    }
    return secrets_check_state(m, ring, dialect_registry, fault);
}

static int restore_point(const struct planned_restore *given, const struct florin_config *config,
                         const struct plan_point *wanted, uint64_t generation, struct fault *fault)
{
    struct restore_options options = {
        .generation = generation, .drill = given->drill, .verify_later = given->verify_later};
    struct origin origin;
    struct point point = {0};
    struct disk lock;

    if (node_restore_claim(config, &lock, fault) != 0) {
        return -1;
    }
    node_folder(config, RESTORE_STAGE, origin.stage, sizeof origin.stage);
    int rv = open_point(given, wanted, &origin, &point, fault);

    if (rv == 0 && memcmp(point.seal.digest, wanted->seal.digest, HASH_BYTES) != 0) {
        rv = fault_set(fault,
                       "%s lacks the plan's point of shard %s, seq %" PRIu64 " at entry %" PRIu64
                       "; nothing was done. Copy all that the plan was made from",
                       given->source, wanted->shard, wanted->seal.seq, wanted->seal.applied_index);
    }
    /* The plan's verification counts only if this node starts from the same backup. Another backup
     * could reach the same hash chain with other balances. */
    options.verified = memcmp(point_backup_digest(&point), wanted->verified, HASH_BYTES) == 0;
    if (rv == 0 && (rv = node_restore_stage(&point, config, 1, &options, fault)) == 0 &&
        given->keyring != NULL) {
        rv = check_fitness(config, point.machine, given->keyring, fault);
    }
    if (rv == 0 && given->operator_key != NULL) {
        rv = operator_key_check(point.machine, given->operator_key, fault);
    }
    if (rv == 0) {
        rv = set_aside(config, fault) != 0 ? -1
                                           : node_restore_place(&point, config, 1, &options, fault);
    }
    point_close(&point);
    node_restore_release(config, &lock);
    return rv;
}

int node_restore_planned(const struct planned_restore *given, const struct florin_config *config,
                         struct fault *fault)
{
    struct plan plan;
    struct disk old;

    if (plan_read(given->plan, &plan, fault) != 0 || node_check_member(config, fault) != 0) {
        return -1;
    }
    const struct plan_point *wanted = plan_find(&plan, config->cluster_id);

    if (wanted == NULL) {
        return fault_set(fault,
                         "the plan has no point for cluster_id %s; nothing was done. If it "
                         "abandons this shard, keep the node stopped",
                         config->cluster_id);
    }
    int rv = claim_old_data(config, plan.generation, given->force, &old, fault) != 0
                 ? -1
                 : restore_point(given, config, wanted, plan.generation, fault);

    if (old.release != NULL) {
        old.release(old.impl);
    }
    return rv;
}
