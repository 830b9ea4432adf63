/* `florind --facts`: what a node's data directory says about the node, as one JSON object.
 * florin-site decides each step of a failover from these facts.
 *
 * Reading the facts may repair the end of a log, as a start of the node would. The log of a stopped
 * node is locked meanwhile. The process must have only one thread, because the replay of the log
 * forks (trial.h).
 *
 * - cluster_id, node_id, data_dir: from the configuration. url: the node's API.
 * - formatted: the directory has a Raft log. running: a process has that log open.
 * - generation; committed: the node knows that this generation has committed an entry. successor:
 *   the generation that has replaced the node, or 0.
 * - before: the generation and members from before the node's recovery. lead_log: the directory
 *   with the log that other standbys can follow. A finished failover removes both.
 * - pending: the node is stopped, and has seen no leader since its recovery, which can be undone.
 * - members, members_index, first_index, last_index, last_term, clock, feature_level, shard,
 *   shards: from a stopped node's log. applied_index: the last entry in its store.
 * - lost_end: the newest segment is missing or cut off. The other fields describe what is left.
 * - replay_skipped: the log ends with the entry of --replayed, so the fields from clock on are
 *   absent.
 * - error: why some fields are missing.
 * florin-site adds stopped and archiver_stopped, which say that a failover has disabled that
 * service. It asks a running node's API for the fields of the log, leader and lost_tail_from. */
#ifndef FLORIN_FACTS_H
#define FLORIN_FACTS_H

#include "cluster-config/config/config.h"

/* The last entry of a log whose replay the caller has seen already. If this node's log ends with
 * that entry, the log is not replayed again, and the fields that come from the replay are left
 * out. */
struct facts_options {
    bool has_replayed;
    uint64_t replayed_term, replayed_index;
};

/* Prints to stdout. If the node's lineage, log or state cannot be read, the facts end early, and
 * the field `error` says why. */
void node_print_facts(const struct florin_config *config, const struct facts_options *options);

/* `florind --log-files`: prints a line for each file in `raft` that `recover --tail` needs to
 * continue a log after entry `index`. The node must be stopped. Returns 0, or -1 with the fault. */
[[nodiscard]] int node_print_log_files(const struct florin_config *config, uint64_t index,
                                       struct fault *fault);

#endif
