#include "node/datadir/format.h"

#include <stdio.h>
#include <string.h>

#include "consensus/raft/configuration.h"
#include "consensus/log/log.h"
#include "node/os/folders.h"

static_assert((int)CONFIG_MEMBERS_MAX == (int)STATUS_MEMBERS_MAX, "all of a config's members fit");

void node_folder(const struct florin_config *config, const char *name, char *path, size_t size)
{
    snprintf(path, size, "%s/%s", config->data_dir, name);
}

static int encode_members(const struct florin_config *config, struct bytes *out,
                          struct fault *fault)
{
    struct configuration_member members[CONFIG_MEMBERS_MAX];
    uint32_t i;

    for (i = 0; i < config->n_members; i++) {
        members[i] = (struct configuration_member){config->members[i].id,
                                                   config->members[i].address, MEMBER_VOTER};
    }
    return configuration_encode(members, config->n_members, out, fault);
}

int node_check_member(const struct florin_config *config, struct fault *fault)
{
    bool named = false;
    uint32_t i;

    for (i = 0; i < config->n_members; i++) {
        const struct config_member *m = &config->members[i];

        if (m->id != config->node_id && strcmp(m->address, config->peer_listen) == 0) {
            return fault_set(fault,
                             "node_id is %llu, but peer_listen is %s, the address of member %llu: "
                             "each node has an id of its own",
                             (unsigned long long)config->node_id, m->address,
                             (unsigned long long)m->id);
        }
        named = named || m->id == config->node_id;
    }
    if (named) {
        return 0;
    }
    return fault_set(fault,
                     "node_id is %llu, which no `member` line names. For a new cluster, add the "
                     "line. To join a running cluster, use --format --join",
                     (unsigned long long)config->node_id);
}

/* Two empty nodes are a majority of three: they would elect each other, and the restored one would
 * have no say. An empty node that is to join elects nobody, and gets the ledger from the others. */
static int check_origin(const struct florin_config *config, struct fault *fault)
{
    static const char restored[] = NODE_RESTORED;
    size_t ending = sizeof restored - 1 + NODE_RESTORED_DIGITS;
    size_t len = strlen(config->cluster_id);
    const char *at = config->cluster_id + (len < ending ? 0 : len - ending);

    if (strncmp(at, restored, sizeof restored - 1) != 0 ||
        strspn(at + sizeof restored - 1, "0123456789abcdef") != NODE_RESTORED_DIGITS) {
        return 0;
    }
    return fault_set(fault,
                     "cluster_id %s names a restored cluster, which an empty node cannot found. "
                     "Restore this node from the same backup as the others: florinctl restore "
                     "BACKUP --config FILE. To join the running cluster, use --format --join. For "
                     "a new, empty cluster, choose an id without a digest at its end",
                     config->cluster_id);
}

int node_format(const struct florin_config *config, bool join, struct fault *fault)
{
    char path[CONFIG_PATH_MAX + 16];
    struct log_identity identity = {.node_id = config->node_id};
    struct log_entry first = {.index = 1, .term = 1, .type = LOG_CHANGE};
    struct bytes members;
    struct disk disk;
    int rv = -1;

    snprintf(identity.cluster_id, sizeof identity.cluster_id, "%s", config->cluster_id);
    bytes_init(&members);
    if (!join && (node_check_member(config, fault) != 0 || check_origin(config, fault) != 0 ||
                  encode_members(config, &members, fault) != 0)) {
        goto out;
    }
    first.data = members.base;
    first.len = members.len;
    node_folder(config, "state", path, sizeof path);
    if (folder_make(path, fault) != 0) {
        goto out;
    }
    node_folder(config, "raft", path, sizeof path);
    if (folder_make(path, fault) != 0) {
        goto out;
    }
    rv = disk_posix_open(&disk, path);
    if (rv != 0) {
        fault_set(fault, "can't open the folder %s: %s", path, strerror(-rv));
        rv = -1;
        goto out;
    }
    rv = log_format(&disk, &identity, join ? NULL : &first, fault);
    disk.release(disk.impl);
out:
    bytes_release(&members);
    return rv;
}
