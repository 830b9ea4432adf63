#include "node/datadir/restore.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/os/folders.h"
#include "node/datadir/format.h"
#include "node/datadir/seed.h"
#include "node/datadir/unverified.h"
#include "statemachine/base/pool.h"

enum { PATH_BYTES = CONFIG_PATH_MAX + 32 };

/* The new cluster's id says that it was restored, and of what (format.h). So nodes that are made on
 * different machines are nodes of one cluster only if they were made of one backup; none is a node
 * of the cluster that the backup is of; and none can be made without a backup. */
static int check_cluster_id(const char *cluster_id, const struct backup_seal *seal,
                            struct fault *fault)
{
    char ending[sizeof NODE_RESTORED + NODE_RESTORED_DIGITS] = NODE_RESTORED;
    size_t digits = sizeof NODE_RESTORED - 1;
    size_t len = strlen(cluster_id);

    sodium_bin2hex(ending + digits, sizeof ending - digits, seal->digest, NODE_RESTORED_DIGITS / 2);
    if (len >= sizeof ending - 1 && strcmp(cluster_id + len - (sizeof ending - 1), ending) == 0) {
        return 0;
    }
    return fault_set(fault,
                     "cluster_id is %s. To keep it, use `florinctl restore-plan` and --plan. "
                     "Otherwise give the new cluster one that ends with %s, the beginning "
                     "of this backup's digest, for example my-%s, so that a node of another "
                     "backup, of none, or of cluster %s, can never be taken for one of its nodes",
                     cluster_id, ending, ending, seal->cluster_id);
}

static int check_empty(const struct florin_config *c, struct fault *fault)
{
    bool empty;

    if (folder_is_empty(c->data_dir, &empty, fault) != 0) {
        return -1;
    }
    return empty ? 0
                 : fault_set(fault,
                             "%s is not empty; nothing was done. A node is restored into a "
                             "new folder",
                             c->data_dir);
}

/* Nodes that are made together must be nodes of one cluster. */
static int check_pair(const struct florin_config *a, const struct florin_config *b,
                      struct fault *fault)
{
    uint32_t i;

    if (strcmp(a->cluster_id, b->cluster_id) != 0) {
        return fault_set(fault, "the configs are of two clusters, %s and %s", a->cluster_id,
                         b->cluster_id);
    }
    if (a->node_id == b->node_id || strcmp(a->data_dir, b->data_dir) == 0) {
        return fault_set(fault, "two of the configs are of node %" PRIu64 " or in %s", b->node_id,
                         b->data_dir);
    }
    for (i = 0; i < a->n_members; i++) {
        if (a->n_members != b->n_members || a->members[i].id != b->members[i].id ||
            strcmp(a->members[i].address, b->members[i].address) != 0) {
            return fault_set(fault,
                             "the `member` lines of nodes %" PRIu64 " and %" PRIu64 " differ",
                             a->node_id, b->node_id);
        }
    }
    return 0;
}

/* A replay has synced its files. Moving fails between file systems. */
static int take_file(const char *from, const char *to, bool may_move, struct fault *fault)
{
    struct stat info;

    if (stat(from, &info) != 0) {
        return fault_set(fault, "cannot read %s: %s", from, strerror(errno));
    }
    return may_move && rename(from, to) == 0 ? 0
                                             : file_copy(from, to, (uint64_t)info.st_size, fault);
}

static int stage_files(const struct point *point, const struct florin_config *c, bool may_move,
                       struct fault *fault)
{
    char folder[PATH_BYTES], state[PATH_BYTES], reports[PATH_BYTES], replayed[ARCHIVE_PATH_MAX];
    const atomic_bool never = false;

    node_folder(c, RESTORE_STAGE, folder, sizeof folder);
    node_folder(c, RESTORE_STAGE "/data.mdb", state, sizeof state);
    node_folder(c, RESTORE_STAGE "/reports.db", reports, sizeof reports);
    if (folder_make(folder, fault) != 0) {
        return -1;
    }
    if (point->replay.machine == NULL) {
        return backup_extract(point->path, &point->seal, state, c->reports ? reports : NULL, fault);
    }
    archive_path(replayed, "%s" REPLAY_REPORTS_SUFFIX, point->path);
    if (c->reports && access(replayed, F_OK) == 0 &&
        take_file(replayed, reports, may_move, fault) != 0) {
        return -1;
    }
    if (may_move && rename(point->path, state) == 0) {
        return 0;
    }
    /* No digest covers a replayed state, so its copy is checked record by record. */
    return take_file(point->path, state, false, fault) != 0 ||
                   store_lmdb_scrub_file(state, &never, fault) < 0
               ? -1
               : 0;
}

static int place_file(const struct florin_config *c, const char *into, const char *name,
                      struct fault *fault)
{
    char folder[PATH_BYTES], from[ARCHIVE_PATH_MAX], to[ARCHIVE_PATH_MAX];

    node_folder(c, into, folder, sizeof folder);
    archive_path(from, "%s/" RESTORE_STAGE "/%s", c->data_dir, name);
    archive_path(to, "%s/%s", folder, name);
    return folder_make(folder, fault) != 0 || take_file(from, to, true, fault) != 0
               ? -1
               : folder_sync(folder, fault);
}

/* The node checks them against the ledger when it starts, as it does with its own. */
static int place_reports(const struct florin_config *c, struct fault *fault)
{
    char staged[PATH_BYTES];

    node_folder(c, RESTORE_STAGE "/reports.db", staged, sizeof staged);
    if (access(staged, F_OK) == 0) {
        return place_file(c, "reports", "reports.db", fault);
    }
    if (c->reports) {
        printf("the backup has no report database: the node will rebuild its reports\n");
    }
    return 0;
}

static int make_log(const struct backup_seal *seal, const struct machine *m,
                    const struct florin_config *c, const struct restore_options *options,
                    struct fault *fault)
{
    struct configuration_member members[CONFIG_MEMBERS_MAX];
    /* As the state itself says; 1 where it does not know. */
    uint64_t term = machine_applied_term(m) == 0 ? 1 : machine_applied_term(m);
    struct seed seed = {
        .identity = {.node_id = c->node_id},
        .generation = options->generation,
        .members = members,
        .n_members = c->n_members,
        .index = seal->applied_index,
        .term = term,
        .vote_term = term,
        .feature_level = machine_feature_level(m),
        .restoration = {.seq = seal->seq, .closed = true, .drill = options->drill},
    };
    char folder[PATH_BYTES];
    char place[PATH_BYTES];
    uint32_t i;

    snprintf(seed.identity.cluster_id, sizeof seed.identity.cluster_id, "%s", c->cluster_id);
    snprintf(seed.restoration.source, sizeof seed.restoration.source, "%s", seal->cluster_id);
    memcpy(seed.restoration.digest, seal->digest, HASH_BYTES);
    machine_head(m, seed.head);
    for (i = 0; i < c->n_members; i++) {
        members[i] =
            (struct configuration_member){c->members[i].id, c->members[i].address, MEMBER_VOTER};
    }
    node_folder(c, "raft.new", folder, sizeof folder);
    node_folder(c, "raft", place, sizeof place);
    if (folder_make(folder, fault) != 0 || seed_log(&seed, folder, fault) != 0) {
        return -1;
    }
    if (rename(folder, place) != 0) {
        return fault_set(fault, "can't rename %s: %s", folder, strerror(errno));
    }
    return folder_sync(c->data_dir, fault);
}

int node_restore_audit(struct machine *m, struct fault *fault)
{
    struct fault warning;
    int rc = machine_audit_lenient(m, pool_threads_wanted(), &warning, fault);

    if (rc == 0 && warning.text[0] != '\0') {
        fprintf(stderr, "florind: warning: %s\n", warning.text);
    }
    return rc;
}

int node_restore_stage(struct point *point, const struct florin_config *configs, size_t n,
                       const struct restore_options *options, struct fault *fault)
{
    const struct backup_seal *seal = &point->seal;

    for (size_t i = 0; i < n; i++) {
        if (stage_files(point, &configs[i], i == n - 1, fault) != 0) {
            return -1;
        }
    }
    if (point->machine == NULL && point_open_backup(point, fault) != 0) {
        return -1;
    }
    if (!options->verified && !options->verify_later &&
        node_restore_audit(point->machine, fault) != 0) {
        return -1;
    }
    printf("cluster %s up to seq %" PRIu64 ", entry %" PRIu64 ": whole, and %s\n", seal->cluster_id,
           seal->seq, seal->applied_index,
           options->verified       ? "the plan has verified it"
           : options->verify_later ? "the running node will verify it"
                                   : "it verifies");
    return 0;
}

int node_restore_place(const struct point *point, const struct florin_config *configs, size_t n,
                       const struct restore_options *options, struct fault *fault)
{
    const bool postponed = options->verify_later && !options->verified;
    const struct machine *m = point->machine;

    for (size_t i = 0; i < n; i++) {
        if (place_file(&configs[i], "state", "data.mdb", fault) != 0 ||
            place_reports(&configs[i], fault) != 0 ||
            (postponed && unverified_mark(configs[i].data_dir, fault) != 0) ||
            make_log(&point->seal, m, &configs[i], options, fault) != 0) {
            return -1;
        }
        printf("made %s for node %" PRIu64 " of cluster %s\n", configs[i].data_dir,
               configs[i].node_id, configs[i].cluster_id);
    }
    puts(NODE_STARTS_CLOSED);
    return 0;
}

static void remove_stage(const struct florin_config *config)
{
    char folder[PATH_BYTES];
    struct fault ignored;

    node_folder(config, RESTORE_STAGE, folder, sizeof folder);
    (void)folder_remove(folder, &ignored);
}

int node_restore_claim(const struct florin_config *config, struct disk *lock, struct fault *fault)
{
    if (folder_make(config->data_dir, fault) != 0) {
        return -1;
    }
    int rv = disk_posix_open(lock, config->data_dir);

    if (rv != 0) {
        return fault_set(fault, "cannot use %s: %s", config->data_dir,
                         rv == -EBUSY ? "another restore is running there" : strerror(-rv));
    }
    remove_stage(config);
    return 0;
}

void node_restore_release(const struct florin_config *config, struct disk *lock)
{
    remove_stage(config);
    lock->release(lock->impl);
}

int node_restore_point(struct point *point, const struct florin_config *configs, size_t n,
                       const struct restore_options *options, struct fault *fault)
{
    bool is_new[CONFIG_MEMBERS_MAX];
    struct disk locks[CONFIG_MEMBERS_MAX];
    size_t claimed = 0;
    int rv = 0;

    assert(n <= CONFIG_MEMBERS_MAX);
    for (size_t i = 0; i < n; i++) {
        is_new[i] = access(configs[i].data_dir, F_OK) != 0;
        if (node_check_member(&configs[i], fault) != 0 ||
            check_cluster_id(configs[i].cluster_id, &point->seal, fault) != 0 ||
            (i > 0 && check_pair(&configs[0], &configs[i], fault) != 0)) {
            return -1;
        }
    }
    while (rv == 0 && claimed < n &&
           (rv = node_restore_claim(&configs[claimed], &locks[claimed], fault)) == 0) {
        rv = check_empty(&configs[claimed++], fault);
    }
    if (rv == 0 && (rv = node_restore_stage(point, configs, n, options, fault)) == 0) {
        rv = node_restore_place(point, configs, n, options, fault);
    }
    for (size_t i = 0; i < claimed; i++) {
        node_restore_release(&configs[i], &locks[i]);
        if (rv != 0 && is_new[i]) {
            rmdir(configs[i].data_dir);
        }
    }
    return rv;
}

int node_restore(const char *backup, const struct florin_config *configs, size_t n,
                 const struct restore_options *options, struct fault *fault)
{
    struct point point;
    int rv = point_find_backup(&point, backup, fault) != 0
                 ? -1
                 : node_restore_point(&point, configs, n, options, fault);

    point_close(&point);
    return rv;
}
