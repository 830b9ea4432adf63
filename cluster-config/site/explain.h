/* What florin-site tells the operator about run->plan. One thread. */
#ifndef FLORIN_SITE_EXPLAIN_H
#define FLORIN_SITE_EXPLAIN_H

#include "cluster-config/site/run.h"

/* These print to stdout. */
void explain_plan(const struct run *run);
void explain_leads(const struct run *run); /* after STEP_LEAD: what each lead has appended */
void explain_done(const struct run *run, bool acted);

/* These print to stderr, and return SITE_FAILED. */
int explain_refusal(const struct run *run);
int site_fail(const char *message);

#endif
