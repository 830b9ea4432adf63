/* --shard: how florinctl addresses one shard of a deployment, or each in turn. Functions that
 * return int return an exit code and have printed any error. */
#ifndef FLORIN_CTL_SHARD_SELECT_H
#define FLORIN_CTL_SHARD_SELECT_H

#include "cluster-config/ctl/cli/command.h"

/* Runs a command on the shards that its row and --shard select (enum ctl_shard_use).
 *   - A command that addresses nodes does not see endpoints that are known to belong to other
 *     shards. With --replicas, a command addresses nodes whatever its row says.
 *   - If a command runs for each shard, the result is the first failure. With --verify and no
 *     --shard, a command runs for each shard whatever its row says. */
[[nodiscard]] int ctl_run_on_shards(struct ctl *ctl, const struct ctl_command *command, char **args,
                                    int n_args);

/* CTL_UNKNOWN if a catalogue change's response lists a shard that has not applied it. */
int ctl_shard_check_applied(const json_t *response);

#endif
