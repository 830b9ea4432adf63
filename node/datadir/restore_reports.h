/* Gives a restored node the report database that came with its state. The node checks it against
 * the ledger when it starts, as it does with its own. */
#ifndef FLORIN_RESTORE_REPORTS_H
#define FLORIN_RESTORE_REPORTS_H

#include "cluster-config/config/config.h"
#include "statemachine/backup.h"

/* Call once `source`, a backup or an archive's replayed state, has been copied to the node's
 * state/data.mdb. Returns 0, also if there is no report database, or -1. */
int restore_reports(const char *source, const struct backup_seal *seal,
                    const struct florin_config *config, struct fault *fault);

#endif
