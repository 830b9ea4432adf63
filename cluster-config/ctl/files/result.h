/* Prints the result of a reconciliation, saved or not, for a person. */
#ifndef FLORIN_CTL_RESULT_H
#define FLORIN_CTL_RESULT_H

#include "cluster-config/ctl/cli/command.h"

/* Returns an exit code. */
int result_show(const struct ctl *ctl, const json_t *result);
/* One line about a saved result's open and resolved differences. */
void result_show_progress(const struct ctl *ctl, const json_t *result);

#define RESULT_FILE_USAGE "[--format json|csv|xlsx] [--bom] [--output FILE] [--force]"

/* Checks --output. If *format is NULL, sets it from that file's extension. */
int result_choose_format(const struct ctl *ctl, const char **format);
bool result_is_file(const char *format); /* csv or xlsx; accepts NULL */

/* Copies downloaded differences to --output or standard output. */
int result_write_file(const struct ctl *ctl, FILE *body);

#endif
