/* Saves the financial reports of a run in OUT/reports.jsonl, for jepsen/checks/reports.mjs. */
#ifndef FLORIN_JEPSEN_REPORTS_H
#define FLORIN_JEPSEN_REPORTS_H

#include "jepsen/runner/run.h"

/* A thread: asks random nodes until run->stop, and saves the successful responses. */
void *reports_sample(void *context);

/* After that thread has ended: adds every report of every node, or ends the process. */
void reports_collect(struct run *run);

#endif
