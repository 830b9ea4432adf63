/* florinctl restore-plan: verifies an archive or backups, and writes a plan
 * (cluster-config/archive/plan.h). The command calls no node. */
#ifndef FLORIN_CTL_RESTORE_PLAN_H
#define FLORIN_CTL_RESTORE_PLAN_H

#include "cluster-config/ctl/cli/command.h"

ctl_command_fn ctl_restore_plan;

#endif
