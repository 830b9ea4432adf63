/* The parts of `florinctl report`. Each function prints its own errors and returns an exit code. */
#ifndef FLORIN_CTL_REPORT_H
#define FLORIN_CTL_REPORT_H

#include "cluster-config/ctl/cli/command.h"

/* Downloads `path` into a regular file from any node that serves reports, and rewinds the file.
 * Waits beyond --timeout for as long as a node makes progress with indexing. */
[[nodiscard]] int ctl_report_fetch(struct ctl *ctl, const char *path, int fd);

/* Prints one page of a report as a table. */
[[nodiscard]] int ctl_report_show(struct ctl *ctl, const json_t *page);

#endif
