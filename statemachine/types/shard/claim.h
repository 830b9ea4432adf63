/* Claims (feature level 3) keep the id of a payment or grant unique across shards.
 *
 * Each shard knows only its own ids, so two shards could otherwise book one payment for two
 * players. The home shard's directory therefore gives each such id one owning shard. The first
 * claim wins, and a claim is never released. Claims cover the ids of grants, the payment ids of a
 * gateway with shared_ids, and the ids of deposits by staff. A gateway whose ids are unique only
 * per player needs no claims.
 *
 * Ids that were used before they needed a claim have no entry. A *sweep* goes through a shard and
 * claims those ids for it. Until a shard has been swept, the lack of an entry proves nothing, and
 * that shard must be asked too. Each new epoch of the shard map restarts the sweeps. See
 * docs/internals/sharding.md.
 *
 * All functions are pure. Decoded slices borrow; the take functions set in->failed on bad input. */
#ifndef FLORIN_TYPES_CLAIM_H
#define FLORIN_TYPES_CLAIM_H

#include "statemachine/types/shard/shard.h"

constexpr int CLAIM_PAGE_MAX = 256;

/* Values are in the log. */
enum claim_kind { CLAIM_PAYMENT = 1, CLAIM_GRANT = 2 };

struct claimed_id {
    enum claim_kind kind;
    struct slice principal; /* the gateway or provider */
    struct slice id;
};

/* Sets *claim to the id that the command would use. Returns false unless the command can create a
 * payment or a grant. For an approval, this looks at the operation in its payload. */
bool claim_of_command(const struct command *c, struct claimed_id *claim);
void claim_append(struct bytes *out, const struct claimed_id *claim);
struct claimed_id claim_take(struct cursor *in);

/* A position in the sweep of one shard, which covers the shard's grants and then its ledger. */
struct sweep {
    uint64_t seq;                 /* the next record; 0 while in the grants; or SWEEP_DONE */
    struct slice provider, grant; /* the last grant; empty at the start */
};

#define SWEEP_DONE UINT64_MAX

/* With this as its `limit`, QUERY_SWEEP also returns the unallocated payments of gateways without
 * shared_ids. */
constexpr int SWEEP_ALL_UNALLOCATED = 1;

void sweep_append(struct bytes *out, const struct sweep *sweep);
struct sweep sweep_take(struct cursor *in);

/* The head of a page of claims. With up to CLAIM_PAGE_MAX claims after it, this is both the answer
 * to QUERY_SWEEP and the payload of COMMAND_CLAIM. The command returns the owner of each claim, as
 * a byte. */
struct claim_page {
    uint32_t epoch; /* of the shard map; the home shard accepts only its current epoch */
    unsigned shard; /* the shard that gets the ids which have no owner yet */
    bool sweeps;    /* the page is part of a sweep, whose new position is `next` */
    struct sweep next;
};

void claim_page_append(struct bytes *out, const struct claim_page *page);
struct claim_page claim_page_take(struct cursor *in);
bool claim_command_valid(const struct command *c);

/* The answer to QUERY_CLAIM, whose payload is a claim or empty. */
struct claim_status {
    uint32_t epoch;
    unsigned owner; /* as far as the answering shard knows; or SHARD_NONE */
    /* Only from the home shard. */
    uint64_t unswept;   /* the set of shards that may have ids without an entry */
    struct sweep sweep; /* of the shard in the query's `seq` */
};

void claim_status_append(struct bytes *out, const struct claim_status *status);
struct claim_status claim_status_take(struct cursor *in);

#endif
