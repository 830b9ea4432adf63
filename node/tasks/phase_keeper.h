/* Keeps the API's view of the phase up to date, and the file `restored` with it.
 *
 * A node that was restored with --closed stays closed, across restarts, until it is opened locally
 * or the replicated state holds a phase that this cluster has decided. */
#ifndef FLORIN_PHASE_KEEPER_H
#define FLORIN_PHASE_KEEPER_H

#include <pthread.h>

#include "api/backend/phase_view.h"
#include "node/datadir/restored.h"
#include "statemachine/machine.h"

struct phase_keeper {
    struct phase_view view;
    struct restoration restoration; /* as read at startup */
    struct disk *disk;
    struct reporter *reporter;
    pthread_mutex_t writing;
    enum cluster_phase logged; /* loop thread */
};

/* Reads the file, and logs the restore. Borrows all arguments. 0, or -1 with the fault. */
int phase_keeper_open(struct phase_keeper *keeper, const char *cluster_id, struct disk *disk,
                      struct reporter *reporter, struct fault *fault);

/* Loop thread, at startup and after each pump. */
void phase_keeper_observe(struct phase_keeper *keeper, const struct machine *machine);

#endif
