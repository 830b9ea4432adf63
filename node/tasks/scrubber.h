/* Reads the node's whole store in the background, so that damage is found while the other replicas
 * are intact.
 *
 * A scrub is due `interval_ms` after the previous one began. It reads at most one part a second. A
 * part has about 2 MiB, or up to 64 MiB if that is needed to finish within the interval. Each part
 * has its own short snapshot, so LMDB keeps reusing pages. The position is saved beside the store,
 * and a restart continues from there.
 *
 * Damage is logged and shown in the status, but the node keeps running, so that its vote still
 * counts. That is safe, because the node stops by itself before it would use the damaged page. The
 * scrub does not go past the damage, and tries the same part again every minute.
 *
 * Loop thread. Each part runs on a thread of its own. */
#ifndef FLORIN_SCRUBBER_H
#define FLORIN_SCRUBBER_H

#include "consensus/os/pace.h"
#include "consensus/status.h"
#include "node/os/errand.h"
#include "statemachine/machine.h"

struct scrubber_options {
    uint64_t interval_ms;
    const struct pressure *pressure;
    struct reporter *reporter;
    void (*wake)(void *context); /* any thread: a part has ended */
    void *context;
};

/* Times are Unix ms. */
struct scrub_progress {
    uint64_t began_ms; /* of the current or last scrub; 0: none yet */
    uint64_t ended_ms; /* of the last complete one; 0: none yet */
    uint64_t running;  /* 1 or 0 */
    struct store_scrub_position position;
};

struct scrubber {
    struct scrubber_options options;
    const struct machine *machine; /* NULL: closed */
    char path[PATH_MAX];
    struct scrub_progress progress;
    uint64_t next_part_ms; /* monotonic */
    bool failed, damaged;  /* the last part failed; damage was found since the last success */

    struct errand part; /* while a part runs, its thread owns the fields below */
    struct store_scrub_position position;
    uint64_t part_bytes;
    struct work_pace pace;
};

/* Begins or continues with the machine whose store is in `folder`. Borrows it until closed. */
void scrubber_open(struct scrubber *s, const struct scrubber_options *options,
                   const struct machine *machine, const char *folder);

/* Before the machine is closed. Stops the thread and waits for it. */
void scrubber_close(struct scrubber *s);

/* On each turn of the loop, at least once a second. */
void scrubber_look(struct scrubber *s, uint64_t now_ms, uint64_t wall_ms);

struct status_scrub scrubber_status(const struct scrubber *s, uint64_t wall_ms);

#endif
