/* Bonus funds (feature level 3): terms, the state of one bonus, and its commands and queries.
 *
 * Bonus funds can be staked but not withdrawn. They become cash once the player has staked the
 * required amount, the wagering. See docs/concepts/bonuses.md.
 *
 * Wins and rollbacks can arrive after a bonus has ended. Each bonus therefore keeps a signed value
 * V, which goes on changing after the end: the grant, less the bonus parts of bets, plus the bonus
 * parts of wins, net of rollbacks. The state says what V is worth to the player:
 *   active               funds of max(V, 0) in the account bonus:PLAYER
 *   converted            cash of V, limited to 0 ... max_conversion
 *   forfeited, expired   nothing
 * Every entry posts what keeps this true, and house:bonus takes the difference (entry.h). For
 * example, a bonus with a max_conversion of 100 converts at V = 80, and pays 80. A late win of 60
 * raises V to 140, and pays 20 more. The rollback of that win takes back those 20.
 *
 * Commands:
 *   COMMAND_BONUS_GRANT    a platform, id, player, currency, amount; the payload is the terms
 *   COMMAND_BONUS_END      a platform, player, original (the bonus's id), reason; forfeits it
 *   COMMAND_BONUS_EXPIRE   changes nothing itself. Every log entry that has a command first books
 *                          up to EXPIRIES_PER_ENTRY due expiries, so an idle leader submits this
 *                          command to create such an entry. That booking pauses while a
 *                          restored cluster is not open
 *   COMMAND_WEIGHTS_CREATE see weights.h
 *
 * QUERY_BONUSES takes a player. With `id` it returns that bonus, or unknown_bonus. With `limit` it
 * returns a page, and may have `name` (a currency) and `seq` (see bonus_query_seq). The answer's
 * payload is u64 next, then the bonuses, newest first. `next` is the `after` of the next page, or 0
 * on the last page. A short or empty page need not be the last.
 *
 * All functions are pure. Decoded slices borrow from their input. */
#ifndef FLORIN_TYPES_BONUS_H
#define FLORIN_TYPES_BONUS_H

#include "statemachine/types/command.h"

enum {
    WAGERING_MAX = 200,
    BONUS_EXPIRES_S_MAX = 31622400, /* 366 days */
    EXPIRIES_PER_ENTRY = 64,
    BONUS_TERMS_BYTES_MAX = 24 + 4 * (1 + SHORT_ID_MAX) + 3 * (1 + ID_MAX),
};

/* Values are stored: never renumber. Every state but the first is final. */
enum bonus_state {
    BONUS_ACTIVE = 1,
    BONUS_CONVERTED = 2,
    BONUS_FORFEITED = 3,
    BONUS_EXPIRED = 4,
};

/* Zero is the default of each term but `expires_s`. */
struct bonus_terms {
    uint32_t expires_s;       /* 1 to BONUS_EXPIRES_S_MAX */
    uint8_t wagering;         /* a multiple of the amount; 0 converts at once */
    bool bonus_first;         /* `spend`: a bet draws on bonus funds before cash */
    bool counts_all;          /* `counts`: cash stakes count towards wagering too */
    bool keeps_on_withdrawal; /* `on_withdrawal` */
    /* Zero digits mean no limit. In a record or a stored bonus these have the currency's scale, so
     * their digits are minor units. */
    struct decimal max_bet, max_conversion;
    struct slice weights;        /* an id; empty: every game counts in full */
    struct slice campaign;       /* a label for reports */
    struct slice spins_provider; /* empty: no free spins */
    struct slice spins_game;     /* empty: any game of that provider */
    /* Level 4: an id by which wins name the free spins. If it is set, a win does not match by its
     * provider and game alone. */
    struct slice spins_reference;
    /* Level 4: a refund or chargeback of this deposit forfeits the bonus. */
    struct slice deposit_gateway, deposit_id;
    /* Level 5, `late_spins`: a free-spin win that arrives after the conversion is held for
     * review. */
    bool reviews_late_spins;
};

/* The "links" are the two terms of level 4. */
static inline bool bonus_terms_have_links(const struct bonus_terms *t)
{
    return t->spins_reference.len > 0 || t->deposit_id.len > 0;
}

static inline unsigned bonus_terms_level(const struct bonus_terms *t)
{
    if (t->reviews_late_spins) {
        return FEATURE_LEVEL_5;
    }
    return bonus_terms_have_links(t) ? FEATURE_LEVEL_4 : FEATURE_LEVEL_3;
}

struct bonus {
    uint64_t seq;      /* of its grant */
    uint64_t previous; /* the seq of the player's previous bonus, in any currency, or 0 */
    struct slice id, player, currency;
    uint8_t scale;
    enum bonus_state state;
    int64_t amount_minor; /* as granted */
    int64_t value_minor;  /* V */
    /* The wagering: how much must be staked, and how much has counted so far. */
    int64_t required_minor, wagered_minor;
    uint64_t granted_at_ms, expires_at_ms;
    uint64_t ended_at_ms; /* 0 while it is active */
    struct bonus_terms terms;
};

/* What a bonus in this state holds in bonus:PLAYER. */
static inline int64_t bonus_funds(enum bonus_state state, int64_t value_minor)
{
    return state == BONUS_ACTIVE && value_minor > 0 ? value_minor : 0;
}

/* The cash that a bonus in this state has paid. `cap_minor` is max_conversion, or 0 for no cap. */
static inline int64_t bonus_cash(enum bonus_state state, int64_t value_minor, int64_t cap_minor)
{
    if (state != BONUS_CONVERTED || value_minor <= 0) {
        return 0;
    }
    return cap_minor != 0 && value_minor > cap_minor ? cap_minor : value_minor;
}

/* A player's bonus funds in one currency, as balances and money responses show them. */
struct bonus_balance {
    bool active;         /* there is an active bonus that does not count as expired */
    int64_t funds_minor; /* zero otherwise */
};

/* What a player can stake on a qualifying bet. Bonus funds count as zero while the player has debt.
 * The sum saturates at INT64_MAX. */
static inline int64_t bonus_playable(int64_t available_minor, int64_t debt_minor,
                                     struct bonus_balance bonus)
{
    int64_t minor;

    return money_add(available_minor, debt_minor == 0 ? bonus.funds_minor : 0, &minor) ? minor
                                                                                       : INT64_MAX;
}

/* As an i64: the funds, or -1 if no bonus is active. */
void bonus_balance_append(struct bytes *out, struct bonus_balance balance);
struct bonus_balance bonus_balance_take(struct cursor *in);

/* The seq of QUERY_BONUSES. `after` is a page's `next` or 0; `state` is a filter or 0. */
constexpr int BONUS_QUERY_STATE_SHIFT = 56;
static inline uint64_t bonus_query_seq(uint64_t after, unsigned state)
{
    return after | (uint64_t)state << BONUS_QUERY_STATE_SHIFT;
}

/* NULL if the terms are valid; else what is wrong, for a client. */
const char *bonus_terms_error(const struct bonus_terms *terms);
/* Whether two sets of terms are the same. Amounts are compared by value, so 5 equals 5.00. */
bool bonus_terms_equal(const struct bonus_terms *a, const struct bonus_terms *b);

/* u32 expires_s, u8 wagering, u8 flags (1 bonus first, 2 counts all, 4 keeps on withdrawal, 8
 * links, 16 reviews late spins), i64 digits and u8 scale of max_bet and of max_conversion, then the
 * four texts (u8 length each), and with links three more. */
void bonus_terms_append(struct bytes *out, const struct bonus_terms *terms);
/* The take functions set in->failed on malformed input. */
struct bonus_terms bonus_terms_take(struct cursor *in);
/* Returns 0, or -1 unless `encoded` is exactly one valid set of terms. */
int bonus_terms_decode(struct slice encoded, struct bonus_terms *terms);

void bonus_append(struct bytes *out, const struct bonus *bonus);
struct bonus bonus_take(struct cursor *in);

const char *bonus_state_name(enum bonus_state state);              /* "active" ... */
int bonus_state_parse(struct slice text, enum bonus_state *state); /* 0, or -1 */

#endif
