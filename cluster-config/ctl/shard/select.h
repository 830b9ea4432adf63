/* --shard: how florinctl addresses one shard of a deployment, or each in turn. Functions that
 * return int return an exit code and have printed any error. */
#ifndef FLORIN_CTL_SHARD_SELECT_H
#define FLORIN_CTL_SHARD_SELECT_H

#include "cluster-config/ctl/cli/command.h"

/* Runs a command, and applies --shard:
 *   - A command that addresses nodes, such as `cluster add` or `top`, does not see endpoints that
 *     are known to belong to other shards. In a sharded deployment it needs --shard, unless the
 *     next case applies.
 *   - Without --shard, commands such as `cluster status` and `verify` run for each shard in turn.
 *     The result is the first failure.
 *   - Commands that read one ledger, such as `backup`, keep all endpoints, and name the shard in
 *     their requests.
 *   - A command that has no use for --shard refuses it. */
int ctl_run_on_shards(struct ctl *ctl, const struct ctl_command *command, char **args, int n_args);

/* CTL_UNKNOWN if a catalogue change's response lists a shard that has not applied it. */
int ctl_shard_check_applied(const json_t *response);

#endif
