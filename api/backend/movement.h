/* What each type of ledger record means to reports and reconciliation. Constant; any thread. */
#ifndef FLORIN_MOVEMENT_H
#define FLORIN_MOVEMENT_H

#include "api/backend/report_table.h"
#include "statemachine/types/command.h"

/* The type of a statement row or ledger record in a reconciliation. */
enum item_type {
    ITEM_UNTYPED, /* the statement has no type column, or the row's type is unknown */
    ITEM_BET,
    ITEM_WIN,
    ITEM_ROLLBACK,
    ITEM_ADJUST,
    ITEM_DEPOSIT,
    ITEM_WITHDRAWAL,
    ITEM_REFUND,
    ITEM_CHARGEBACK,
    ITEM_REVERSAL,
    ITEM_UNCAPTURED, /* lowers its deposit from the authorized to the captured amount */
    ITEM_ROUND,
    ITEM_SKIP, /* is not compared, such as a fee */
    ITEM_TYPES,
};

struct movement {
    /* NO_MEASURE: the type moves nothing, or counts under the transaction that it reverses or ends,
     * its "subject" (statemachine/types/feed.h). The grant and the end of a bonus have it too,
     * because bonus funds have measures of their own. */
    enum measure measure;
    enum item_type item; /* ITEM_SKIP: a reconciliation leaves the record out */
};

#define NO_MEASURE MEASURES

/* NULL if no record has this type. */
const struct movement *movement_of(enum command_type type);

#endif
