/* The part of florin-site that runs as root on a host: the command `facts`, and the steps of a run.
 * A host's facts are a JSON object with its node's generation, members and extent of the log, and
 * with the services that a failover has stopped.
 *
 * A step that has timed out on the workstation may still reach its host later, and must not disturb
 * a later run. So each run has a random name, and first claims the host by writing that name to the
 * file CONFIG.failover. A step holds that file's lock, and does nothing unless the file names the
 * step's own run. Only `peek` and `can-read`, which change nothing, need no claim. A claim
 * therefore waits for a step that is running, and cancels any step of another run that has not
 * begun. The last claim to arrive wins, so a delayed claim of an earlier run makes the later run's
 * steps fail on that host.
 *
 * The same file records which services a failover has stopped. One thread. */
#ifndef FLORIN_SITE_HOST_H
#define FLORIN_SITE_HOST_H

#include "statemachine/base/report.h"

/* A step writes this byte to stderr when it sees progress. The workstation gives up on a step whose
 * stderr stops growing, and removes the byte from the messages that it shows. */
#define HOST_BEAT "\006"

/* Prints the facts. With an operator's `key`, a running node is asked too. Returns 0, or -1 with
 * the fault. */
[[nodiscard]] int host_facts(const char *config, const char *key, struct fault *fault);

/* Runs one step. `words` is NAME RUN SECONDS ARGUMENT..., and ends with NULL. A program that the
 * step starts is killed after SECONDS without progress. Returns 0, or -1 with the fault.
 *
 * Three steps print the facts, and read an operator's key from their input: `peek` belongs to no
 * run, `claim` gives the host to RUN, and `look` is an ordinary step of RUN. Their ARGUMENT, if
 * any, is the end of a log that the run has already seen replayed (replay.h). */
[[nodiscard]] int host_step(const char *config, char *const *words, struct fault *fault);

#endif
