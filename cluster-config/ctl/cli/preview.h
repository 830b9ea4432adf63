/* The options and the output of a preview. One thread. */
#ifndef FLORIN_CTL_CLI_PREVIEW_H
#define FLORIN_CTL_CLI_PREVIEW_H

#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/cli/notices.h"

#define JUDGED_USAGE  "[--dry-run] " SEEN_USAGE
#define PREVIEW_USAGE "[--dry-run] [--max-write-off AMOUNT] " SEEN_USAGE

/* Adds --dry-run and --max-write-off, if they were given. */
void ctl_put_preview(const struct ctl *ctl, json_t *body);
/* ctl_finish, which prints a preview's effects as a table of the funds before and after. */
int ctl_finish_preview(const struct ctl *ctl, int rc, struct ctl_reply *reply);

#endif
