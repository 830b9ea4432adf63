/* Keeps the API's view of a restored cluster's phase (api/backend/phase_view.h) up to date, and
 * keeps a node that is to start closed from opening by a mere restart.
 *
 * The phase is normally replicated state. But a state below feature level 3 has no phase, so a node
 * that was restored also records in the file `restored` that it is closed. The node
 * then stays closed, across restarts, until the replicated state holds a phase that the new
 * cluster itself has decided. */
#ifndef FLORIN_PHASE_KEEPER_H
#define FLORIN_PHASE_KEEPER_H

#include "api/backend/phase_view.h"
#include "node/datadir/restored.h"
#include "statemachine/machine.h"

struct phase_keeper {
    struct phase_view view;
    struct restoration restoration; /* as read at startup */
    struct disk *disk;
    struct reporter *reporter;
    enum cluster_phase logged; /* loop thread */
};

/* Reads the file, and logs the restore. Borrows all arguments. 0, or -1 with the fault. */
[[nodiscard]] int phase_keeper_open(struct phase_keeper *keeper, const char *cluster_id,
                                    struct disk *disk, struct reporter *reporter,
                                    struct fault *fault);

/* Loop thread, at startup and after each pump. */
void phase_keeper_observe(struct phase_keeper *keeper, const struct machine *machine);

#endif
