/* Free rounds that Florin issues at a provider (feature level 4). The API calls the provider; the
 * ledger keeps what was asked for, and whether a request for it may have left.
 *
 * Commands:
 *   COMMAND_FREE_ROUNDS        a platform, id, player, currency, provider, game, amount (the stake
 *                              of one round); the payload is the terms. It grants their bonus
 *   COMMAND_FREE_ROUNDS_STEP   id, player; the payload is a step to any status but cancelled
 *   COMMAND_FREE_ROUNDS_CANCEL the same for cancelled, with an audit event
 *
 * An id is unique in the whole ledger. It is also entered as a grant of FREE_ROUNDS_OWNER, so that
 * shards claim and find it as they do any grant's id.
 *
 * QUERY_FREE_ROUNDS: player, and either id, or limit with optional name (the id to start at). The
 * answer's payload is the rows, newest first.
 *
 * All functions are pure. Decoded slices borrow from their input. */
#ifndef FLORIN_TYPES_FREE_ROUNDS_H
#define FLORIN_TYPES_FREE_ROUNDS_H

#include "statemachine/types/bonus/bonus.h"

#define FREE_ROUNDS_OWNER "florin:free-rounds"

enum {
    FREE_ROUNDS_MAX = 10000,
    FREE_ROUNDS_EXPIRES_S_MAX = 28 * 86400, /* the shortest month */
    FREE_ROUNDS_MARGIN_S = 3600,            /* by which their bonus must outlast them */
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
    bool wins_lack_reference; /* they may have only the provider's own id */
    bool has_bonus;
    struct slice reference; /* Florin's id for them at the provider */
    struct bonus_terms bonus;
    struct decimal bonus_amount; /* level 5: the funds that it begins with; zero digits: none */
};

struct free_rounds {
    struct slice id, player, currency, provider, game;
    struct slice previous;    /* the id of the player's free rounds before these, or empty */
    struct slice provider_id; /* the provider's own id for them, or empty */
    struct slice granted_by, reason;
    struct decimal bet; /* at the currency's scale */
    enum free_rounds_status status;
    uint32_t attempts;  /* steps to unconfirmed */
    uint64_t bonus_seq; /* or 0 */
    uint64_t granted_at_ms, changed_at_ms;
    uint64_t origin; /* of the command that changed them last */
    struct free_rounds_terms terms;
};

static inline uint64_t free_rounds_end_ms(const struct free_rounds *f)
{
    return f->granted_at_ms + 1000 * (uint64_t)f->terms.expires_s;
}

/* A change of status. Without proof it is `stale` if anyone has made another attempt. */
struct free_rounds_step {
    enum free_rounds_status status;
    bool is_proven;    /* by the provider's response, or by staff */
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
