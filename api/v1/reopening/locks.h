/* Locks, when a restored cluster opens, the withdrawals of players whose cash may be wrong.
 *
 * After a restore, providers resend the lost transactions in any order. With a bonus, the order
 * decides whether a stake and its win are cash or bonus funds: a win of 500 may come out as cash
 * although it first went into the bonus. The lock keeps the player from withdrawing such cash until
 * staff lift the lock, which they should do only after finance has checked the cash.
 *
 * The ledger lists each resent transaction that a bonus may have affected, and each one that was
 * booked although a check failed (`florinctl cluster waived`). That list gives only one cause for a
 * transaction, so a failed check can hide that a bonus was involved. Every listed player who has
 * ever had a bonus is therefore locked, whatever the cause. A player who is already locked for
 * another reason is locked again, so that the timeline has both reasons.
 *
 * One worker thread; functions that return int return 0, or -1 with the
 * problem set. */
#ifndef FLORIN_REOPENING_LOCKS_H
#define FLORIN_REOPENING_LOCKS_H

#include "api/request/exchange.h"

struct locks {
    struct exchange *x;
    uint64_t from_seq; /* the next pass reads the list from this record on */
    unsigned missing;  /* the locks that the last pass found missing */
    void *set;         /* a GHashTable of the players found or made locked by an opening */
};

void locks_init(struct locks *l, struct exchange *x);
void locks_release(struct locks *l);

/* Examines the transactions that have been listed since the last pass, and counts the missing
 * locks. If `apply`, also sets those locks. */
int locks_pass(struct locks *l, bool apply);

unsigned locks_count(const struct locks *l);

#endif
