/* What each type of ledger record means to reports and reconciliation. Constant; any thread. */
#ifndef FLORIN_MOVEMENT_H
#define FLORIN_MOVEMENT_H

#include "api/backend/report_table.h"
#include "node/reporting/reconcile/item.h"

struct movement {
    /* NO_MEASURE: the type moves nothing, or counts under its subject (types/feed.h). */
    enum measure measure;
    enum item_type item; /* ITEM_SKIP: no statement lists it */
};

#define NO_MEASURE MEASURES

/* NULL if no record has this type. */
const struct movement *movement_of(enum command_type type);

#endif
