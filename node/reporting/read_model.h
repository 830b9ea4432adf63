/* The read model behind /v1/reports: a SQLite database that each node derives from its own ledger.
 * Reports read that database, so that long reports do not hold up the main loop. See
 * docs/internals/reporting.md.
 *
 * A background thread, the "follower", indexes applied entries in batches, and at once when a
 * request is waiting. A request names a seq, waits until the database has committed that entry, and
 * then reads one snapshot. The follower rebuilds a database that is missing, corrupt or from
 * another ledger, and retries after any other error. An error of the database does not stop the
 * node.
 *
 * These functions belong to the main loop. They accept NULL, for a node with reports turned off. */
#ifndef FLORIN_READ_MODEL_H
#define FLORIN_READ_MODEL_H

#include "api/backend/reports.h"
#include "consensus/os/pace.h"
#include "consensus/submit.h"
#include "statemachine/machine.h"

struct api;
struct read_model;

struct read_model_options {
    const char *directory; /* copied; created if it is missing */
    uint64_t min_free_bytes;
    struct gate *gate;
    const struct machine *machine;
    const struct pressure *pressure; /* indexing yields to it; or NULL */
    struct reporter *reporter;
};

struct read_model *read_model_start(const struct read_model_options *options);

/* Returns the interface for HTTP workers, which is valid until the model is freed. */
const struct reports *read_model_backend(const struct read_model *model);

/* Call with NULL before the machine is closed, then with its replacement. */
void read_model_attach(struct read_model *model, const struct machine *machine);

/* Lets the model copy another member's database through the API. Call it with NULL before the API
 * is stopped. That call waits for a running copy to end, so make it after read_model_stop, which
 * tells the copy to give up. */
void read_model_connect(struct read_model *model, const struct api *api);

/* Call this after applying entries. It publishes the machine's last action and clock epoch. An
 * operator's clock reset changes the epoch and redates entries and holds, so it causes a
 * rebuild. */
void read_model_observe(struct read_model *model, const struct machine *machine);

/* Fails waiting and later requests, and tells the thread to end. */
void read_model_stop(struct read_model *model);

/* After read_model_stop, once the gate is closed and the HTTP workers have ended. */
void read_model_free(struct read_model *model);

#endif
