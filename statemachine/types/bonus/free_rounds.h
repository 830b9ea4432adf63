/* Free rounds that Florin issues at a provider (feature level 4).
 *
 * The API calls the provider, and can lose the response. So the ledger keeps what was asked for,
 * and whether a request may have reached the provider:
 * 1. The grant stores the rounds as pending.
 * 2. Before each request, the API steps to unconfirmed. That step is a compare-and-set on
 *    `attempts`, so of two callers who saw the same attempt, only one sends the next request.
 * 3. The provider's confirmation leads to issued. A refusal leads back to pending, unless an
 *    earlier request may have succeeded.
 * Cancelled is final.
 *
 * Commands:
 *   COMMAND_FREE_ROUNDS        a platform, id, player, currency, provider, game, amount (the stake
 *                              of one round); the payload is the terms. It grants their bonus
 *   COMMAND_FREE_ROUNDS_STEP   id, player; the payload is a step to any status but cancelled
 *   COMMAND_FREE_ROUNDS_CANCEL the same for cancelled, with an audit event
 *
 * An id of free rounds is unique across all shards. To achieve that, the id is also entered as a
 * grant of the pseudo-provider FREE_ROUNDS_OWNER, which shards claim and find like any other grant
 * (types/shard/claim.h).
 *
 * QUERY_FREE_ROUNDS takes a player, and either `id`, or `limit` with an optional `name` (the id to
 * start at). The answer's payload is the rows, newest first.
 *
 * All functions are pure. Decoded slices borrow from their input. */
#ifndef FLORIN_TYPES_FREE_ROUNDS_H
#define FLORIN_TYPES_FREE_ROUNDS_H

#include "statemachine/types/bonus/bonus.h"

#define FREE_ROUNDS_OWNER "florin:free-rounds"

enum {
    FREE_ROUNDS_MAX = 10000,
    FREE_ROUNDS_EXPIRES_S_MAX = 28 * 86400, /* the shortest month */
    /* The rounds' bonus must outlast the rounds by this much. */
    FREE_ROUNDS_MARGIN_S = 3600,
};

/* Values are stored: never renumber. */
enum free_rounds_status {
    ROUNDS_PENDING = 1,     /* no request has left, or the provider has refused each one */
    ROUNDS_UNCONFIRMED = 2, /* a request may have reached the provider */
    ROUNDS_ISSUED = 3,
    ROUNDS_CANCELLED = 4,
};

struct free_rounds_terms {
    uint32_t rounds, expires_s;
    bool pays_by_grant;       /* the provider's payout names no player, so it needs a grant */
    bool wins_lack_reference; /* their wins may name only the provider's id, not `reference` */
    bool has_bonus;
    struct slice reference; /* Florin's id for the rounds at the provider */
    struct bonus_terms bonus;
    /* Level 5: the funds with which the bonus begins. Zero digits mean none. */
    struct decimal bonus_amount;
};

struct free_rounds {
    struct slice id, player, currency, provider, game;
    struct slice previous;    /* the id of the player's free rounds before these, or empty */
    struct slice provider_id; /* the provider's own id for the rounds, or empty */
    struct slice granted_by, reason;
    struct decimal bet; /* the stake of one round, at the currency's scale */
    enum free_rounds_status status;
    uint32_t attempts;  /* the number of steps to ROUNDS_UNCONFIRMED */
    uint64_t bonus_seq; /* of the grant of their bonus, or 0 */
    uint64_t granted_at_ms, changed_at_ms;
    uint64_t origin; /* of the last step, so that resending that step changes nothing */
    struct free_rounds_terms terms;
};

static inline uint64_t free_rounds_end_ms(const struct free_rounds *f)
{
    return f->granted_at_ms + 1000 * (uint64_t)f->terms.expires_s;
}

/* A change of status. A step that is not proven gets `stale` if the rounds are issued, or if
 * another attempt has been made since its sender read them. */
struct free_rounds_step {
    enum free_rounds_status status;
    bool is_proven;    /* the status is certain, so the step needs no compare-and-set */
    uint32_t attempts; /* as the sender has seen them */
    struct slice provider_id;
};

/* The take functions set in->failed on malformed input. */
void free_rounds_terms_append(struct bytes *out, const struct free_rounds_terms *terms);
void free_rounds_step_append(struct bytes *out, const struct free_rounds_step *step);
void free_rounds_append(struct bytes *out, const struct free_rounds *f);
struct free_rounds free_rounds_take(struct cursor *in);

/* The payload of a valid command. */
struct free_rounds_terms free_rounds_terms_of(const struct command *c);
struct free_rounds_step free_rounds_step_of(const struct command *c);
bool free_rounds_command_valid(const struct command *c);

unsigned free_rounds_terms_level(const struct free_rounds_terms *terms);
bool free_rounds_terms_equal(const struct free_rounds_terms *a, const struct free_rounds_terms *b);
const char *free_rounds_status_name(enum free_rounds_status status);

#endif
