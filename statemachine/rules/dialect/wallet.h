/* Look-ups that a provider's commands and queries share. They change nothing, and return 0, or -1
 * if the replica is broken. Loop thread. */
#ifndef FLORIN_DIALECT_WALLET_H
#define FLORIN_DIALECT_WALLET_H

#include "statemachine/state/state_dialect.h"

/* Copies an id out of the state, so that it survives later puts and the end of a draft. */
struct slice id_copy(struct slice id, char out[static ID_MAX]);

/* The ledger id (foreign_id.h) for "ID:WORD:SEQ" of record `seq`, or of the next record. */
struct slice id_for_record(uint64_t seq, struct slice id, const char *word,
                           char out[static ID_MAX + 1]);
struct slice id_for_next_record(const struct state *s, struct slice id, const char *word,
                                char out[static ID_MAX + 1]);

enum token_status {
    TOKEN_UNKNOWN, /* absent, never issued, or issued for another player or provider */
    TOKEN_ROTATED,
    TOKEN_CURRENT, /* its session may be over */
};

/* `hash` may be NULL. *session is zero for an unknown token. */
[[nodiscard]] int wallet_session(const struct state *s, struct slice provider, struct slice player,
                                 const uint8_t *hash, enum token_status *status,
                                 struct session *session, struct fault *fault);

struct currency_choice {
    struct slice code; /* empty if no currency exists */
    bool unique;       /* there was no other candidate */
    char storage[ID_MAX];
};

/* The currency for a request whose session has none: the provider's only one if the player may hold
 * it, else the first that the player holds, or may hold, or that exists. */
[[nodiscard]] int wallet_default_currency(const struct state *s, const struct policy *policy,
                                          const struct player *player,
                                          struct currency_choice *choice, struct fault *fault);

/* Whether the provider's policy lets it see this player: 1, 0 or -1. */
[[nodiscard]] int wallet_visible(const struct state *s, struct slice provider,
                                 const struct policy *policy, struct slice player,
                                 struct fault *fault);

#endif
