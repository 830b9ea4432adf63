/* Misstated records: the only flaw in a ledger that verification reports as a warning, and not as
 * an error.
 *
 * A merge of duplicate players can adopt the close or void of a round that has different currencies
 * on the two copies. The new record then names the currency of the owner's round, but states the
 * balance and debt in the currency of the stray's round. Such a record moves no money. Pure; any
 * thread. */
#ifndef FLORIN_MISSTATED_H
#define FLORIN_MISSTATED_H

#include "statemachine/types/record.h"

/* Whether `r` is of a kind that a merge can have misstated. Any round void qualifies, because a
 * round void is never marked as adopted. */
static inline bool misstated_is_possible(const struct record *r)
{
    return r->n_postings == 0 &&
           (r->type == COMMAND_ROUND_VOID || (r->type == COMMAND_ROUND_CLOSE && r->adopted));
}

struct misstated {
    uint64_t count, first_seq;
};

/* Counts the record, and rewrites the warning. */
static inline void misstated_add(struct misstated *m, uint64_t seq, struct fault *warning)
{
    if (m->count == 0) {
        m->first_seq = seq;
    }
    m->count++;
    fault_set(warning,
              "ledger record %llu ends a round and states the player's balance in another "
              "currency, as a shard merge can (%llu such in all); no money is affected",
              (unsigned long long)m->first_seq, (unsigned long long)m->count);
}

#endif
