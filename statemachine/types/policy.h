/* The policy of a provider or gateway. All zero is the default. Pure; any thread.
 *
 * Encoding, in the state and in query responses (a text is a u8 length and bytes):
 *   u8 flags, u32 rate_per_s, u8 count and texts: currencies, the same: ip_allow;
 *   if any later rule is selected: u8 flags, u8 settlement, u8 count, and for each max_win:
 *   text currency, u8 scale, i64 amount. */
#ifndef FLORIN_POLICY_H
#define FLORIN_POLICY_H

#include "statemachine/types/command.h"

struct max_win {
    struct slice currency;
    uint8_t scale;
    int64_t amount_minor; /* a larger win is held for review */
};

/* Slices borrow from the decoded bytes. */
struct policy {
    enum shortfall shortfall;
    enum ids_scope ids_scope;
    enum settlement settlement;
    uint32_t rate_per_s;  /* 0: no limit */
    bool require_session; /* bets need a live session; wins and reads need one at any time */
    bool deny_adjust;
    bool review_settles;  /* level 3: no credit is matched with a settle or told apart from it */
    bool shared_ids;      /* the gateway and the platforms use the same ids for its payments */
    uint8_t n_currencies; /* 0: all */
    uint8_t n_ip_allow;   /* 0: from anywhere */
    uint8_t n_max_wins;
    struct slice currencies[CURRENCIES_PER_PLAYER];
    struct slice ip_allow[IP_ALLOW_MAX];
    struct max_win max_wins[MAX_WINS_MAX];
};

/* Sets the default without clearing the unused lists. */
static inline void policy_init(struct policy *p)
{
    memset(p, 0, offsetof(struct policy, currencies));
}

bool policy_is_default(const struct policy *p);

void policy_append(const struct policy *p, struct bytes *out);

/* Returns 0, or -1 with in->failed set. */
int policy_take(struct cursor *in, struct policy *p);

#endif
