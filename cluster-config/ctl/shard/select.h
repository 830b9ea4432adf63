/* --shard: how florinctl addresses one shard of a deployment, or each in turn. Functions that
 * return int return an exit code and have printed any error. */
#ifndef FLORIN_CTL_SHARD_SELECT_H
#define FLORIN_CTL_SHARD_SELECT_H

#include "cluster-config/ctl/cli/command.h"

/* Runs a command. One that works on a single cluster sees only the endpoints of its shard. */
int ctl_run_on_shards(struct ctl *ctl, const struct ctl_command *command, char **args, int n_args);

/* CTL_UNKNOWN if a catalogue change's response lists a shard that has not applied it. */
int ctl_shard_check_applied(const json_t *response);

#endif
