/* What clients do. A workload is one step, made over and over by each of its clients. */
#ifndef FLORIN_WORKLOAD_H
#define FLORIN_WORKLOAD_H

#include "jepsen/runner/client.h"

struct workload {
    const char *name;
    void (*step)(struct client *c);
};

/* Bets, wins, rollbacks, deposits, withdrawals, steps that belong together; also again with the
 * same id, and again with the same id and another content. */
extern const struct workload workload_bank;
/* Few players, written and read at once at all nodes: is what is read never old? */
extern const struct workload workload_register;
/* Many clients send the same id at the same time, some with another content. */
extern const struct workload workload_idempotency;
/* The ledger grows and is read page by page at all nodes: is its order one and the same? */
extern const struct workload workload_append;

/* Two clients race to settle one bet, with wins, rollbacks and staff's settles. */
extern const struct workload workload_settlement;
/* Staff void a bet while its win arrives, and release that win if it was held. */
extern const struct workload workload_review;
/* The platform and the gateway report one deposit. Two clients spend it and race to take it back,
 * which leaves the player in debt. */
extern const struct workload workload_chargeback;

/* Rounds through Beexar's endpoint and payments through Stripe's, mixed with native calls. */
extern const struct workload workload_dialects;
/* Payments without a player, which staff assign to a player of any shard. */
extern const struct workload workload_unallocated;

/* Grants, forfeits, expiries and withdrawals race the bets, wins and rollbacks of a bonus. */
extern const struct workload workload_bonuses;

/* One batch with an item for each shard. A sharded run mixes this step into every workload. */
void workload_split_batch(struct client *c);

/* The n-th, NULL after the last. */
const struct workload *workload_nth(unsigned n);

enum { PLAYERS = 22 }; /* p0 ..: the first BANK_PLAYERS for the bank, then registers, then others */
enum { BANK_PLAYERS = 6, REGISTER_PLAYERS = 3, IDEMPOTENCY_PLAYERS = 2, APPEND_PLAYERS = 1 };
enum {
    BONUS_PLAYERS = 2,
    FIRST_BONUS = BANK_PLAYERS + REGISTER_PLAYERS + IDEMPOTENCY_PLAYERS + APPEND_PLAYERS,
};
enum { SETTLEMENT_PLAYERS = 2, CHARGEBACK_PLAYERS = 2 };
enum { DIALECT_PLAYERS = 4, FIRST_DIALECT = PLAYERS - DIALECT_PLAYERS };

#endif
