/* Opens and locks a stopped node's data directory for a recovery; survivor.h has the contract.
 *
 * A recovery makes one node's data the whole cluster's, so damage that the other replicas would
 * have covered must be found first. Opening therefore checks the store's pages and recomputes the
 * books, unless the caller postpones that. Even then it fails if the node runs, or if the log has a
 * gap after the state.
 *
 * The store is only read, and the log after it is applied only in a trial. A state that came as a
 * snapshot can be ahead of the log. The state's last entry then counts as the survivor's end, and
 * the log's entries are not replayed.
 *
 * Opening the log may repair its end, as a start of the node would. Another survivor that is read
 * for a comparison (recover_read_other) is replayed, but its books are not recomputed. If its state
 * cannot be opened, the end of its log still counts. */
#include "node/datadir/survivor.h"

#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "consensus/membership/births.h"
#include "consensus/os/disk_io.h"
#include "node/datadir/format.h"
#include "node/datadir/recover.h"
#include "node/datadir/restore.h"
#include "node/os/fatal.h"
#include "node/os/logfmt.h"
#include "node/datadir/filter_file.h"

static int open_log_from(struct survivor *s, uint64_t index, struct fault *fault)
{
    const struct log_options options = {.needed_from = index};
    struct log_identity identity = {.node_id = s->config->node_id};

    snprintf(identity.cluster_id, sizeof identity.cluster_id, "%s", s->config->cluster_id);
    return log_open(&s->log, &s->disk, &identity, &options, &s->reporter, fault);
}

/* The log's own remedy is to replace the node, which needs a quorum. Returns -1. */
static int advise_another_survivor(struct fault *fault)
{
    const struct fault why = *fault;
    const char *remedy = strstr(why.text, DISK_REMEDY);

    if (remedy != NULL) {
        fault_set(fault, "%.*srecover another survivor, or restore a backup",
                  (int)(remedy - why.text), why.text);
    }
    return -1;
}

static int open_survivor_log(struct survivor *s, const struct florin_config *config,
                             const char *folder, bool verify_later, struct fault *fault)
{
    char path[SURVIVOR_PATH_BYTES];
    int rv;

    *s = (struct survivor){.config = config, .verify_later = verify_later};
    logfmt_init(&s->reporter, LEVEL_WARN);
    node_folder(config, folder, path, sizeof path);
    rv = disk_posix_open(&s->disk, path);
    if (rv != 0) {
        return fault_set(fault, "can't open the folder %s: %s%s", path, strerror(-rv),
                         rv == -EBUSY ? ": this node runs; stop it first" : "");
    }
    if (lineage_read(&s->disk, &s->lineage, fault) != 0 ||
        open_log_from(s, verify_later ? UINT64_MAX : 0, fault) != 0) {
        s->disk.release(s->disk.impl);
        return -1;
    }
    s->is_old_copy = births_is_old_copy(&s->disk);
    generation_name(config->cluster_id, s->lineage.generation, s->cluster_name);
    return 0;
}

int survivor_reach_back(struct survivor *s, uint64_t index, uint64_t term, struct fault *fault)
{
    while (log_oldest_index(s->log) < log_first_index(s->log)) {
        const uint64_t first = log_first_index(s->log);
        uint64_t first_term;

        if (log_term_at(s->log, first, &first_term, fault) != 0) {
            return -1;
        }
        if (first <= index && first_term <= term) {
            break;
        }
        /* No header tells where a term begins, so an earlier term needs the whole log. */
        const uint64_t from = first > index && index > 0 ? index : 1;

        log_close(s->log);
        if (open_log_from(s, from, fault) != 0) {
            return -1;
        }
    }
    return 0;
}

void survivor_close(struct survivor *s)
{
    bytes_release(&s->members);
    machine_close(s->machine);
    log_close(s->log);
    s->disk.release(s->disk.impl);
}

static int find_last(struct survivor *s, struct fault *fault)
{
    s->last_index = log_last_index(s->log);
    s->last_term = 0;
    return s->last_index == 0 ? 0 : log_term_at(s->log, s->last_index, &s->last_term, fault);
}

static bool note_members(void *survivor, const struct log_entry *e)
{
    struct survivor *s = survivor;

    if (e->type == LOG_CHANGE) {
        bytes_clear(&s->members);
        bytes_append(&s->members, e->data, e->len);
        s->members_index = e->index;
    }
    return true;
}

/* The address in the config comes first, because the machine may have moved. The config of a node
 * that joined later lists no members, so the address then comes from the log. peer_listen is only
 * the caller's last resort, because it may be a wildcard address. */
bool survivor_address_of(const struct survivor *s, uint64_t id, char address[MEMBER_ADDRESS_MAX])
{
    for (uint32_t i = 0; i < s->config->n_members; i++) {
        if (s->config->members[i].id == id) {
            snprintf(address, MEMBER_ADDRESS_MAX, "%s", s->config->members[i].address);
            return true;
        }
    }
    return configuration_address(slice_of_bytes(&s->members), id, address);
}

static int find_address(struct survivor *s, struct fault *fault)
{
    const struct log_snapshot *snapshot = log_snapshot(s->log);

    bytes_append(&s->members, snapshot->configuration.base, snapshot->configuration.len);
    s->members_index = snapshot->configuration_index;
    if (log_scan(s->log, snapshot->index + 1, log_last_index(s->log), note_members, s, fault) < 0) {
        return -1;
    }
    if (!survivor_address_of(s, s->config->node_id, s->address)) {
        snprintf(s->address, sizeof s->address, "%s", s->config->peer_listen);
    }
    return 0;
}

/* Finds the term of the state's last entry. Normally the log has that entry. But a snapshot from
 * another node may have been installed before the log caught up. The log then ends before that
 * entry, or still has uncommitted entries in the place of those that the state holds. In that case
 * the state's own record of the term counts, and the log is not used (`log_lags`). */
static int find_applied_term(struct survivor *s, struct fault *fault)
{
    uint64_t own_term = machine_applied_term(s->machine);

    if (s->applied_index == 0) {
        return 0;
    }
    if (s->applied_index <= s->last_index) {
        if (log_term_at(s->log, s->applied_index, &s->applied_term, fault) != 0) {
            return -1;
        }
        if (own_term == 0 || own_term == s->applied_term ||
            s->applied_index == log_snapshot(s->log)->index) {
            return 0;
        }
    }
    s->log_lags = true;
    s->applied_term = own_term;
    s->last_index = s->applied_index;
    s->last_term = s->applied_term;
    return 0;
}

static int open_state(struct survivor *s, struct fault *fault)
{
    const struct log_snapshot *snapshot = log_snapshot(s->log);
    char folder[SURVIVOR_PATH_BYTES - 16];
    struct machine_options options = {.changes_bytes_hard = 1,
                                      .filter_bytes_max = s->config->id_filter_bytes,
                                      .read_filter = filter_file_read,
                                      .filter_context = (void *)s->config->data_dir,
                                      .resident_bytes = s->config->players_bytes};
    struct store store;
    atomic_bool never = false;
    struct fault why;

    node_folder(s->config, "state", folder, sizeof folder);
    snprintf(s->state, sizeof s->state, "%s/data.mdb", folder);
    randombytes_buf(options.hash_key, sizeof options.hash_key);
    /* The file is first checked without LMDB, which crashes on some damage and does not report
     * it. */
    if (!s->verify_later && store_lmdb_scrub_file(s->state, &never, &why) < 0) {
        return fault_set(fault, "%.400s; recover another survivor, or restore a backup", why.text);
    }
    if (store_lmdb_open_file(&store, s->state, fault) != 0) {
        return -1;
    }
    store_lmdb_on_damage(&store, node_fatal, NULL);
    if (machine_open(&s->machine, store, &options, fault) != 0) {
        store.close(store.impl);
        return -1;
    }
    s->applied_index = machine_applied_index(s->machine);
    if (s->applied_index < snapshot->index || s->applied_index + 1 < log_first_index(s->log)) {
        return fault_set(fault,
                         "%s is damaged or was put back from another time: it ends at entry "
                         "%" PRIu64 ", and the log begins at %" PRIu64 ", behind a snapshot of "
                         "entry %" PRIu64,
                         s->state, s->applied_index, log_first_index(s->log), snapshot->index);
    }
    return 0;
}

static int audit_state(struct survivor *s, struct fault *fault)
{
    struct fault why;

    if (!s->verify_later && node_restore_audit(s->machine, &why) != 0) {
        return fault_set(fault,
                         "%s does not verify: %.300s; recover another survivor, or restore "
                         "a backup",
                         s->state, why.text);
    }
    return 0;
}

static int find_places(struct survivor *s, struct fault *fault)
{
    if (find_last(s, fault) != 0 || find_applied_term(s, fault) != 0 ||
        audit_state(s, fault) != 0) {
        return -1;
    }
    return find_address(s, fault);
}

int survivor_try(struct survivor *s, struct fault *fault)
{
    return trial_examine(s->machine, s->log, s->last_index, &s->tried, fault);
}

int survivor_examine(struct survivor *s, struct fault *fault)
{
    return find_places(s, fault) != 0 ? -1 : survivor_try(s, fault);
}

int survivor_adopt_log(struct survivor *s, struct log *log, struct fault *fault)
{
    log_close(s->log);
    s->log = log;
    return find_last(s, fault) != 0 ? -1 : survivor_try(s, fault);
}

int survivor_open(struct survivor *s, const struct florin_config *config, const char *log_folder,
                  bool verify_later, struct fault *fault)
{
    if (open_survivor_log(s, config, log_folder, verify_later, fault) != 0) {
        return advise_another_survivor(fault);
    }
    if (open_state(s, fault) != 0 || find_places(s, fault) != 0) {
        survivor_close(s);
        return -1;
    }
    return 0;
}

int survivor_open_log(struct survivor *s, const struct florin_config *config,
                      const char *log_folder, struct fault *fault)
{
    if (open_survivor_log(s, config, log_folder, true, fault) != 0) {
        return -1;
    }
    if (find_last(s, fault) != 0 || find_address(s, fault) != 0) {
        survivor_close(s);
        return -1;
    }
    return 0;
}

struct seed survivor_seed(const struct survivor *s)
{
    struct seed seed = {
        .identity = {.node_id = s->config->node_id},
        .index = s->applied_index,
        .term = s->applied_term,
        .old = s->log_lags ? NULL : s->log,
        .feature_level = machine_feature_level(s->machine),
    };

    /* The term is unknown, and no entry follows with which it could be compared. */
    if (seed.term == 0) {
        seed.term = log_term(s->log) > 0 ? log_term(s->log) : 1;
    }
    /* The new cluster's entries must have terms of their own, above all earlier ones. A state that
     * came as a snapshot may have seen a later term than this log. */
    seed.vote_term = (seed.term > log_term(s->log) ? seed.term : log_term(s->log)) + 1;
    snprintf(seed.identity.cluster_id, sizeof seed.identity.cluster_id, "%s",
             s->config->cluster_id);
    machine_head(s->machine, seed.head);
    return seed;
}

int recover_read_other(const struct florin_config *config, bool verify_later,
                       struct recover_other *other, struct fault *fault)
{
    struct survivor s;
    int rv;

    if (open_survivor_log(&s, config, "raft", verify_later, fault) != 0) {
        return -1;
    }
    rv = find_last(&s, fault);
    other->log_only = rv == 0 && open_state(&s, &other->why) != 0;
    if (rv == 0 && !other->log_only) {
        rv = find_applied_term(&s, fault);
    }
    if (rv == 0 && !other->log_only) {
        other->log_only = trial_examine(s.machine, s.log, s.last_index, &s.tried, &other->why) != 0;
        other->divergence = s.tried.divergence;
        other->stopped_early = !s.tried.applies && s.tried.divergence.index == 0;
    }
    snprintf(other->name, sizeof other->name, "%" PRIu64, config->node_id);
    other->is_old_copy = s.is_old_copy;
    other->term = s.last_term;
    other->index = s.last_index;
    survivor_close(&s);
    return rv;
}
