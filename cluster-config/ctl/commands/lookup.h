/* What other commands use of the back office's reads. */
#ifndef FLORIN_CTL_LOOKUP_H
#define FLORIN_CTL_LOOKUP_H

#include "cluster-config/ctl/cli/command.h"

/* Prints a page of the list `member` at `path`, filtered by the command's options; with
 * --format csv, all of it. `columns` ends with NULL. Returns an exit code. */
[[nodiscard]] int ctl_search_list(struct ctl *ctl, const char *path, const char *member,
                                  const char *const *columns);

#endif
