/* Runs a bulk job that has started, and shows its result. Functions that return int return the exit
 * code, after printing any error. */
#ifndef FLORIN_CTL_BULK_RUN_H
#define FLORIN_CTL_BULK_RUN_H

#include "cluster-config/ctl/cli/command.h"

/* `action` is empty, or such as "/run". False, after printing the error, if `id` is no id. */
bool ctl_bulk_path(char path[static CTL_PATH_MAX], const char *id, const char *action);

/* Calls `run` until the job ends, and shows its result. CTL_REFUSED if rows are left over. */
[[nodiscard]] int ctl_bulk_run(struct ctl *ctl, const char *id);

/* Prints the job and its result. With --output, also saves each row's result as CSV. */
[[nodiscard]] int ctl_bulk_show(struct ctl *ctl, const char *id);

#endif
