#include "node/datadir/restore.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "node/os/folders.h"
#include "node/datadir/format.h"
#include "node/datadir/restore_reports.h"
#include "node/datadir/seed.h"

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

static int check_config(const struct florin_config *c, const struct backup_seal *seal,
                        struct fault *fault)
{
    bool empty;

    if (node_check_member(c, fault) != 0 || check_cluster_id(c->cluster_id, seal, fault) != 0) {
        return -1;
    }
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

static int make_state(const char *backup, const struct backup_seal *seal,
                      const struct florin_config *c, struct fault *fault)
{
    char folder[PATH_BYTES];
    char file[PATH_BYTES + 16];

    node_folder(c, "state", folder, sizeof folder);
    snprintf(file, sizeof file, "%s/data.mdb", folder);
    if (folder_make(folder, fault) != 0 || file_copy(backup, file, seal->state_bytes, fault) != 0) {
        return -1;
    }
    return folder_sync(folder, fault);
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
        .restoration = {.seq = seal->seq, .closed = options->closed, .drill = options->drill},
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
    int rc = machine_audit_lenient(m, &warning, fault);

    if (rc == 0 && warning.text[0] != '\0') {
        fprintf(stderr, "florind: warning: %s\n", warning.text);
    }
    return rc;
}

static int open_sound(const char *backup, struct backup_seal *seal, struct machine **m,
                      struct fault *fault)
{
    uint8_t hash_key[16];

    randombytes_buf(hash_key, sizeof hash_key);
    if (backup_check(backup, seal, NULL, fault) != 0 ||
        backup_open(backup, seal, hash_key, m, fault) != 0) {
        return -1;
    }
    if (node_restore_audit(*m, fault) != 0) {
        machine_close(*m);
        return -1;
    }
    printf("%s: cluster %s up to seq %" PRIu64 ", entry %" PRIu64 ": whole, and it verifies\n",
           backup, seal->cluster_id, seal->seq, seal->applied_index);
    return 0;
}

int node_restore_check(const struct backup_seal *seal, const struct florin_config *configs,
                       size_t n, struct fault *fault)
{
    for (size_t i = 0; i < n; i++) {
        if (check_config(&configs[i], seal, fault) != 0 ||
            (i > 0 && check_pair(&configs[0], &configs[i], fault) != 0)) {
            return -1;
        }
    }
    return 0;
}

int node_restore_state(const char *path, const struct backup_seal *seal, const struct machine *m,
                       const struct florin_config *configs, size_t n,
                       const struct restore_options *options, struct fault *fault)
{
    if (options->generation == 0 && node_restore_check(seal, configs, n, fault) != 0) {
        return -1;
    }
    for (size_t i = 0; i < n; i++) {
        if (make_state(path, seal, &configs[i], fault) != 0 ||
            restore_reports(path, seal, &configs[i], fault) != 0 ||
            make_log(seal, m, &configs[i], options, fault) != 0) {
            return -1;
        }
        printf("made %s for node %" PRIu64 " of cluster %s\n", configs[i].data_dir,
               configs[i].node_id, configs[i].cluster_id);
    }
    if (options->closed || machine_reopening(m)->phase != CLUSTER_OPEN) {
        printf("the cluster starts closed%s; see docs/operating/reopening.md\n",
               options->closed ? "" : ", because the backup's cluster was not open");
    }
    return 0;
}

int node_restore(const char *backup, const struct florin_config *configs, size_t n,
                 const struct restore_options *options, struct fault *fault)
{
    struct backup_seal seal;
    struct machine *m;
    int rv;

    if (open_sound(backup, &seal, &m, fault) != 0) {
        return -1;
    }
    rv = node_restore_state(backup, &seal, m, configs, n, options, fault);
    machine_close(m);
    return rv;
}
