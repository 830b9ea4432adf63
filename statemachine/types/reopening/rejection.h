/* A transaction that a cluster could not book while it was not open (phase.h).
 *
 * Such a rejection is not final. It stays on a list, as unresolved, until another attempt is
 * booked, or shows that the transaction needs no further retry, for example because it has been
 * rolled back.
 *
 * QUERY_REOPENING with a limit lists the unresolved rejections, from number `seq` on. The page
 * follows the struct reopening. Each rejection has u8 1 before it. At the end come u8 0 and the u64
 * `seq` of the next page, or 0.
 *
 * QUERY_WAIVED returns pages of the same form, for the records that were booked although a check
 * failed. There `cause` is that check, and `seq` is a position in the ledger.
 *
 * All functions are pure. */
#ifndef FLORIN_REJECTION_H
#define FLORIN_REJECTION_H

#include "statemachine/types/command.h"
#include "statemachine/types/verdict.h"

constexpr int REJECTIONS_MAX = 100000; /* unresolved at one time */

struct rejection {
    bool resolved;
    enum command_type type; /* for a play, the type of its first step */
    enum verdict cause;     /* of the last attempt */
    uint64_t at_ms;         /* of the last attempt */
    struct slice principal;
    struct slice id;                       /* the transaction's id, or else that of its target */
    struct slice player, currency, amount; /* as sent; each may be empty */
};

void rejection_append(struct bytes *out, const struct rejection *r);
/* Borrows from the input. Sets in->failed if it is malformed. */
struct rejection rejection_take(struct cursor *in);

#endif
