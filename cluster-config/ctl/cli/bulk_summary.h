/* Prints the preview or the result of a bulk job, as the server has added it up. One thread. */
#ifndef FLORIN_CTL_BULK_SUMMARY_H
#define FLORIN_CTL_BULK_SUMMARY_H

#include "cluster-config/ctl/base/ctl.h"

/* Prints the response's `preview` or `result`, and takes it out. If the response is a job, turns
 * its lists into text. Does nothing with --json. */
void ctl_print_bulk_summary(const struct ctl *ctl, json_t *response);

#endif
