/* Links a ledger entry to the unallocated payment that it belongs to.
 *
 * An unallocated payment is money that a gateway has collected, but that could not be credited to a
 * player. It can leave several entries: the rejected deposit, the house's entries, and the deposit
 * that assigns it to a player. Each of these gets the payment's id, so that staff can get from any
 * of them to the payment.
 *
 * A deposit's record does not store that link, so it costs one more read for each deposit. */
#include "api/v1/lookups/payment_link.h"

#include <inttypes.h>
#include <stdio.h>

#include "statemachine/types/dialect/foreign_id.h"

/* An unallocated payment begins on the shard that rejected its deposit, but may have been handed
 * over since. */
static int link_rejected(const struct listing *l, const struct record *deposit)
{
    const struct query q = {QUERY_UNALLOCATED, .principal = deposit->gateway, .id = deposit->id};
    struct ticket *held;
    struct answer a;

    if (routing_query(l->x, l->consistency, &q, false, &held, &a) != 0) {
        return -1;
    }
    if (a.verdict == VERDICT_APPLIED || a.verdict == VERDICT_HANDED_OVER) {
        writer_put_text(&l->x->w, "unallocated", deposit->id);
    }
    ticket_release(held);
    return 0;
}

static void put_if_release(struct listing *l, const struct listed *listed)
{
    const struct record *next = listed->record;
    char suffix[SHORT_ID_MAX], id[ID_MAX + 1];

    snprintf(suffix, sizeof suffix, "release:%" PRIu64, next->seq);
    if (next->type == COMMAND_UNALLOCATED &&
        slice_equal(next->id, foreign_id_derive(next->original, slice_of(suffix), id))) {
        writer_put_text(&l->x->w, "unallocated", next->original);
    }
}

/* The id of an assignment's deposit may contain the payment's id only as a hash. So this reads the
 * next record, which releases the amount from the house and names the payment. */
static int link_assignment(const struct listing *l, const struct record *deposit)
{
    struct listing next;

    listing_init(&next, l->x, LIST_RECORD);
    next.consistency = l->consistency;
    next.query.seq = deposit->seq + 1;
    if (listing_run(&next, put_if_release) != 0) {
        if (l->x->problem.verdict != VERDICT_UNKNOWN_TRANSACTION) {
            return -1;
        }
        l->x->problem = (struct problem){.status = 0}; /* the deposit is the newest record */
    }
    return 0;
}

int payment_link_put(const struct listing *l, const struct record *r)
{
    if (r->type == COMMAND_UNALLOCATED) {
        writer_put_text(&l->x->w, "unallocated", r->original);
        return 0;
    }
    if (r->type != COMMAND_DEPOSIT) {
        return 0;
    }
    return r->verdict == VERDICT_APPLIED ? link_assignment(l, r) : link_rejected(l, r);
}
