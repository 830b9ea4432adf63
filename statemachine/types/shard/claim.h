/* Claims (feature level 3): the home shard's directory gives one owning shard to each grant id, and
 * to each payment id of a gateway with shared_ids or of a deposit by staff. See
 * docs/internals/sharding.md.
 *
 * All functions are pure. Decoded slices borrow; the take functions set in->failed on bad input. */
#ifndef FLORIN_TYPES_CLAIM_H
#define FLORIN_TYPES_CLAIM_H

#include "statemachine/types/shard/shard.h"

enum { CLAIM_PAGE_MAX = 256 };

/* Values are in the log. */
enum claim_kind { CLAIM_PAYMENT = 1, CLAIM_GRANT = 2 };

struct claimed_id {
    enum claim_kind kind;
    struct slice principal; /* the gateway or provider */
    struct slice id;
};

/* False unless the command can create a payment or a grant. */
bool claim_of_command(const struct command *c, struct claimed_id *claim);
void claim_append(struct bytes *out, const struct claimed_id *claim);
struct claimed_id claim_take(struct cursor *in);

/* A position in the sweep that enters a shard's existing ids: its grants, then its ledger. */
struct sweep {
    uint64_t seq;                 /* the next record; 0 among the grants; or SWEEP_DONE */
    struct slice provider, grant; /* the last grant; empty at the start */
};

#define SWEEP_DONE UINT64_MAX

/* As the `limit` of QUERY_SWEEP: also the unallocated payments of gateways without shared_ids. */
enum { SWEEP_ALL_UNALLOCATED = 1 };

void sweep_append(struct bytes *out, const struct sweep *sweep);
struct sweep sweep_take(struct cursor *in);

/* This and up to CLAIM_PAGE_MAX claims are the answer to QUERY_SWEEP and the payload of
 * COMMAND_CLAIM. The command returns the owner of each claim, as a byte. */
struct claim_page {
    uint32_t epoch; /* of the shard map; the home shard accepts only its own */
    unsigned shard; /* gets the ids that have no owner */
    bool sweeps;    /* `next` is the shard's new position */
    struct sweep next;
};

void claim_page_append(struct bytes *out, const struct claim_page *page);
struct claim_page claim_page_take(struct cursor *in);
bool claim_command_valid(const struct command *c);

/* The answer to QUERY_CLAIM, whose payload is a claim or empty. */
struct claim_status {
    uint32_t epoch;
    unsigned owner; /* as far as the shard knows; or SHARD_NONE */
    /* Only from the home shard. */
    uint64_t unswept;   /* the set of shards that may have ids without an entry */
    struct sweep sweep; /* of the shard in the query's `seq` */
};

void claim_status_append(struct bytes *out, const struct claim_status *status);
struct claim_status claim_status_take(struct cursor *in);

#endif
