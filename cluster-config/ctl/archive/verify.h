/* florinctl verify DIR. */
#ifndef FLORIN_CTL_ARCHIVE_VERIFY_H
#define FLORIN_CTL_ARCHIVE_VERIFY_H

#include "cluster-config/archive/target.h"
#include "cluster-config/ctl/cli/command.h"

struct archive_options archive_options_of(const struct ctl *ctl);

/* Returns the exit code. */
int archive_verify(struct ctl *ctl, const char *dir);

#endif
