/* Prints the result of a reconciliation, saved or not, for a person. */
#ifndef FLORIN_CTL_RESULT_H
#define FLORIN_CTL_RESULT_H

#include "cluster-config/ctl/base/ctl.h"

/* Returns an exit code. */
int result_show(const struct ctl *ctl, const json_t *result);
/* One line about a saved result's open and resolved differences. */
void result_show_progress(const struct ctl *ctl, const json_t *result);
/* Copies the differences to standard output, and tells whether there were any. */
int result_show_csv(FILE *csv, bool *has_rows);

#endif
