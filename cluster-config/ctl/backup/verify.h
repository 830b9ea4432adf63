/* florinctl verify DIR. */
#ifndef FLORIN_CTL_ARCHIVE_VERIFY_H
#define FLORIN_CTL_ARCHIVE_VERIFY_H

#include "cluster-config/archive/target.h"
#include "cluster-config/ctl/cli/command.h"

/* The command line's options that choose a point of an archive. The strings borrow from `ctl`. */
struct archive_options archive_options_of(const struct ctl *ctl);

/* Verifies the archive in `dir`, prints the ranges that can be restored, and returns the exit
 * code. */
[[nodiscard]] int archive_verify(struct ctl *ctl, const char *dir);

#endif
