/* A transaction that a cluster could not book while it was not open (phase.h).
 *
 * QUERY_REOPENING with a limit lists the unresolved ones, from number `seq` on. They follow the
 * struct reopening: for each u8 1 and a rejection, then u8 0 and u64 the next page's `seq` or 0.
 * QUERY_WAIVED has the same pages for the records that were booked although a check failed. Their
 * `cause` is that check, and `seq` is the ledger's.
 *
 * All functions are pure. */
#ifndef FLORIN_REJECTION_H
#define FLORIN_REJECTION_H

#include "statemachine/types/command.h"
#include "statemachine/types/verdict.h"

enum { REJECTIONS_MAX = 100000 }; /* unresolved at one time */

struct rejection {
    bool resolved;
    enum command_type type; /* of a play: that of its first step */
    enum verdict cause;     /* of the last attempt */
    uint64_t at_ms;         /* likewise */
    struct slice principal;
    struct slice id;                       /* its own, or else that of what it acts on */
    struct slice player, currency, amount; /* as sent; each may be empty */
};

void rejection_append(struct bytes *out, const struct rejection *r);
/* Borrows from the input. Sets in->failed if it is malformed. */
struct rejection rejection_take(struct cursor *in);

#endif
