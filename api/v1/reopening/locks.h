/* Locks the withdrawals of the players whose cash may depend on the order of resent transactions:
 * those who are in the list of waived transactions and have had a bonus. The cause in the list does
 * not tell, because a failed check hides `bonus_active`.
 *
 * A player who is locked for another reason is locked again, so that the timeline has both reasons.
 * Needs feature level 4. One worker thread; functions that return int return 0, or -1 with the
 * problem set. */
#ifndef FLORIN_REOPENING_LOCKS_H
#define FLORIN_REOPENING_LOCKS_H

#include "api/request/exchange.h"

struct locks {
    struct exchange *x;
    uint64_t from_seq; /* the next pass reads the list from this record on */
    unsigned missing;  /* the locks that the last pass found missing */
    void *set;         /* a GHashTable: the names of the players who have such a lock */
};

void locks_init(struct locks *l, struct exchange *x);
void locks_release(struct locks *l);

/* Examines what has been listed since the last pass and, if `apply`, sets the missing locks. */
int locks_pass(struct locks *l, bool apply);

unsigned locks_count(const struct locks *l);

#endif
