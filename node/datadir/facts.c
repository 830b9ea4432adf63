/* Implements `florind --facts`, which describes a data directory; facts.h has the contract.
 *
 * A failover cannot ask a cluster that is down, and may be interrupted and repeated. So each step
 * is decided from what the data directories say now.
 *
 * A running node has its log locked, so its facts have its generation, but not that log's end or
 * members. A stopped node's log is replayed in a trial, which shows whether the log applies. Its
 * store and books are not verified. A recovery ends the node's log with an entry of its own. While
 * the recovery is pending (recover_undo.h), the reported end of the log leaves that entry out, so
 * that the end can be compared with the logs of nodes that have not taken part. */
#include "node/datadir/facts.h"

#include <errno.h>
#include <stdio.h>

#include "api/codec/writer.h"
#include "cluster-config/archive/layout.h"
#include "consensus/log/log_loss.h"
#include "node/datadir/format.h"
#include "node/datadir/recover_undo.h"
#include "node/os/folders.h"
#include "statemachine/base/split.h"

static void put_role(struct writer *w, const struct configuration_voter *members, size_t n,
                     const char *role)
{
    for (size_t i = 0; i < n; i++) {
        writer_open_map(w);
        writer_put_u64(w, "id", members[i].id);
        writer_put_string(w, "address", members[i].address);
        writer_put_string(w, "role", role);
        writer_close_map(w);
    }
}

static void put_members(struct writer *w, const struct survivor *s)
{
    struct configuration_voter members[STATUS_MEMBERS_MAX];
    struct slice encoded = slice_of_bytes(&s->members);

    writer_put_u64(w, "members_index", s->members_index);
    writer_key(w, "members");
    writer_open_list(w);
    put_role(w, members, configuration_voters(encoded, members), "voter");
    put_role(w, members, configuration_standbys(encoded, members), "standby");
    writer_close_list(w);
}

static void put_shards(struct writer *w, const struct trial_findings *tried)
{
    struct cursor in = cursor_of(tried->shards, tried->shards_len);
    struct shard_state state = shard_state_take(&in);
    struct shard_map map;

    if (in.failed || state.map.len == 0 || shard_map_decode(state.map, &map) != 0) {
        return;
    }
    writer_put_text(w, "shard", state.name);
    writer_key(w, "shards");
    writer_open_list(w);
    for (unsigned i = SHARD_HOME; i <= map.count; i++) {
        writer_open_map(w);
        writer_put_text(w, "id", map.shards[i].name);
        writer_key(w, "endpoints");
        writer_open_list(w);
        for (struct slice rest = map.shards[i].endpoints; rest.len > 0;) {
            writer_text(w, slice_cut(&rest, ','));
        }
        writer_close_list(w);
        writer_close_map(w);
    }
    writer_close_list(w);
}

/* What only a replay of the log can tell. */
static int put_replay(struct writer *w, struct survivor *s, struct fault *fault)
{
    unsigned level = machine_feature_level(s->machine);
    char time[ARCHIVE_TIME_BYTES];

    if (survivor_try(s, fault) != 0) {
        return -1;
    }
    if (!s->tried.applies || s->tried.divergence.index != 0) {
        return fault_set(fault, "its log does not apply, or differs from its leader's; run "
                                "`florinctl recover` there");
    }
    writer_put_u64(w, "feature_level",
                   s->tried.feature_level > level ? s->tried.feature_level : level);
    writer_put_string(w, "clock", archive_time(s->tried.clock_ms, time));
    put_shards(w, &s->tried);
    return 0;
}

/* If a recovery is pending (recover_undo.h), the reported end of the log leaves out the entry that
 * the recovery wrote. The end can then be compared with the logs of nodes that are still in the
 * generation before. */
static int put_log(struct writer *w, struct survivor *s, const struct facts_options *o,
                   struct fault *fault)
{
    bool pending = recovery_is_pending(s);
    uint64_t index = s->last_index - pending, term = s->last_term;

    if (pending && log_term_at(s->log, index, &term, fault) != 0) {
        return -1;
    }
    writer_put_u64(w, "last_index", index);
    writer_put_u64(w, "last_term", term);
    if (log_has_lost_end(s->log)) {
        writer_put_bool(w, "lost_end", true);
    }
    if (o->has_replayed && o->replayed_index == index && o->replayed_term == term) {
        writer_put_bool(w, "replay_skipped", true);
    } else if (put_replay(w, s, fault) != 0) {
        return -1;
    }
    put_members(w, s);
    writer_put_bool(w, "pending", pending);
    writer_put_u64(w, "first_index", log_oldest_index(s->log));
    writer_put_u64(w, "applied_index", s->applied_index);
    return 0;
}

static int peek_lineage(const struct florin_config *config, const char *folder,
                        struct lineage *lineage, struct fault *fault)
{
    char path[SURVIVOR_PATH_BYTES];
    struct disk disk;

    node_folder(config, folder, path, sizeof path);
    int rc = disk_posix_peek(&disk, path);

    if (rc != 0) {
        return fault_set(fault, "cannot open the folder %s: %s", path, strerror(-rc));
    }
    rc = lineage_read(&disk, lineage, fault);
    disk.release(disk.impl);
    return rc;
}

/* Reports what a recovery into this generation has left behind: the log from before the recovery,
 * and a lead log (follow.h). */
static void put_recovery(struct writer *w, const struct florin_config *config, uint64_t generation)
{
    static const char *const lead_logs[] = {"before-recovery/lead", "lead"};
    struct lineage lead = {0};
    struct survivor kept;
    struct fault ignored;

    if (survivor_open_log(&kept, config, KEPT_LOG, &ignored) != 0) {
        return;
    }
    if (kept.lineage.generation < generation) {
        writer_key(w, "before");
        writer_open_map(w);
        writer_put_u64(w, "generation", kept.lineage.generation);
        put_members(w, &kept);
        writer_close_map(w);
    }
    survivor_close(&kept);
    for (size_t i = 0; i < sizeof lead_logs / sizeof *lead_logs; i++) {
        if (peek_lineage(config, lead_logs[i], &lead, &ignored) == 0 &&
            lead.generation == generation) {
            writer_put_string(w, "lead_log", lead_logs[i]);
            return;
        }
    }
}

static int put_data(struct writer *w, const struct florin_config *config,
                    const struct facts_options *o, struct fault *fault)
{
    char raft[SURVIVOR_PATH_BYTES];
    struct lineage lineage = {0};
    struct survivor s;
    struct disk disk;
    bool empty;

    node_folder(config, "raft", raft, sizeof raft);
    if (folder_is_empty(raft, &empty, fault) != 0) {
        return -1;
    }
    int rc = disk_posix_open(&disk, raft);
    bool running = rc == -EBUSY;

    if (rc == 0) {
        disk.release(disk.impl);
    }
    writer_put_bool(w, "formatted", !empty);
    writer_put_bool(w, "running", running);
    if (empty) {
        return 0;
    }
    if (peek_lineage(config, "raft", &lineage, fault) != 0) {
        return -1;
    }
    writer_put_u64(w, "generation", lineage.generation);
    writer_put_u64(w, "successor", lineage.successor);
    writer_put_bool(w, "committed", lineage.committed);
    put_recovery(w, config, lineage.generation);
    if (running) {
        return 0;
    }
    if (survivor_open(&s, config, "raft", true, fault) != 0) {
        return -1;
    }
    rc = put_log(w, &s, o, fault);
    survivor_close(&s);
    return rc;
}

void node_print_facts(const struct florin_config *config, const struct facts_options *o)
{
    struct bytes out = {0};
    struct writer w;
    struct fault fault;

    writer_init(&w, &out, FORM_JSON);
    writer_open_map(&w);
    writer_put_string(&w, "cluster_id", config->cluster_id);
    writer_put_u64(&w, "node_id", config->node_id);
    writer_put_string(&w, "data_dir", config->data_dir);
    if (put_data(&w, config, o, &fault) != 0) {
        writer_put_string(&w, "error", fault.text);
    }
    writer_close_map(&w);
    printf("%.*s\n", (int)out.len, (const char *)out.base);
    bytes_release(&out);
}

static void print_name(void *unused, const char *name)
{
    (void)unused;
    puts(name);
}

int node_print_log_files(const struct florin_config *config, uint64_t index, struct fault *fault)
{
    char raft[SURVIVOR_PATH_BYTES];
    struct disk disk;

    node_folder(config, "raft", raft, sizeof raft);
    int rc = disk_posix_open(&disk, raft);

    if (rc != 0) {
        return fault_set(fault, "cannot open the folder %s: %s%s", raft, strerror(-rc),
                         rc == -EBUSY ? ": this node runs; stop it first" : "");
    }
    rc = log_files(&disk, index, print_name, NULL, fault);
    disk.release(disk.impl);
    return rc;
}
