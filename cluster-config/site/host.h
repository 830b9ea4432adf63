/* The part of florin-site that runs as root on a host: `facts`, and the steps of a run.
 *
 * The file CONFIG.failover names the run that last claimed the host, and the services that a
 * failover has stopped. A step holds that file's lock, and does nothing unless its own run is named
 * there. So a claim waits for a step that is running, and cancels one that has not begun. */
#ifndef FLORIN_SITE_HOST_H
#define FLORIN_SITE_HOST_H

#include "statemachine/base/report.h"

/* What a step writes among its messages whenever it has made progress. */
#define HOST_BEAT "\006"

/* Prints the facts. With an operator's `key`, a running node is asked too. Returns 0, or -1 with
 * the fault. */
int host_facts(const char *config, const char *key, struct fault *fault);

/* `words` is NAME RUN SECONDS ARGUMENT..., and ends with NULL. Each program that the step starts is
 * killed after SECONDS without reading or writing. Returns 0, or -1 with the fault.
 *
 * Three steps print the facts, and read the key from their input: `peek` belongs to no run, `claim`
 * gives the host to RUN, and `look` is an ordinary step of RUN. Their ARGUMENT, if any, goes to
 * `florind --facts --replayed`. */
int host_step(const char *config, char *const *words, struct fault *fault);

#endif
