/* florinctl restore-plan: chooses the points to restore from an archive or from backups, and writes
 * a plan (cluster-config/archive/plan.h). The command calls no node. */
#ifndef FLORIN_CTL_RESTORE_PLAN_H
#define FLORIN_CTL_RESTORE_PLAN_H

#include "cluster-config/ctl/cli/command.h"

ctl_command_fn ctl_restore_plan;

#endif
