/* Players who exist on several shards. Functions return an exit code and have printed any error. */
#ifndef FLORIN_CTL_SHARD_DUPLICATES_H
#define FLORIN_CTL_SHARD_DUPLICATES_H

#include "cluster-config/ctl/cli/command.h"

ctl_command_fn ctl_shard_duplicates, ctl_shard_merge, ctl_shard_conflicts, ctl_shard_retract;

/* The part of `verify` that concerns all shards, which are given as GET /v1/shards lists them. */
int ctl_shard_verify_players(struct ctl *ctl, const json_t *shards);

#endif
