/* The interface for a dialect's calls that issue free rounds at the provider.
 *
 * An issuer has up to four calls: list the stakes that a game offers, issue a set of rounds, find
 * that set, and cancel it. A response can be lost, and a repeated request must not give the player
 * a second set. So an issuer says what each response proves (enum finding), and when its provider
 * allows a repeat (enum repetition). The caller decides and records the rest.
 *
 * Like a launcher, an issuer only builds requests and reads parsed responses. It keeps no state,
 * and runs on any thread. */
#ifndef FLORIN_DIALECT_ISSUER_H
#define FLORIN_DIALECT_ISSUER_H

#include "api/dialect/launcher.h"
#include "statemachine/types/bonus/free_rounds.h"

enum { OFFERS_MAX = 10000, OFFER_KEY_MAX = 64, ROUNDS_CURSOR_MAX = 1024 };

/* A stake that a game's free rounds may have. */
struct offer {
    struct decimal bet; /* of one round; zero: any */
    uint32_t rounds;    /* the only number of rounds that it has; zero: any */
    char key[OFFER_KEY_MAX + 1], denomination[OFFER_KEY_MAX + 1]; /* the provider's names for it */
};

/* The caller zeroes this struct, sets `scale`, and finally calls offers_release. */
struct offers {
    uint8_t scale; /* of the currency */
    unsigned count;
    unsigned left_out; /* stakes of the provider's list that Florin cannot offer */
    struct offer *items;
};

/* Reads a JSON number or string, and drops the trailing zeros of its fraction. Returns false unless
 * the value is an amount above zero. */
bool offer_read_amount(const struct value *value, struct decimal *amount);
/* Adds an offer under the provider's names for it; `denomination` may be NULL. The offer is only
 * counted in `left_out` if a name is unusable, if its stake does not fit the currency's scale, or
 * if the list has OFFERS_MAX offers. */
void offers_add(struct offers *offers, struct offer offer, const struct value *key,
                const struct value *denomination);
void offers_release(struct offers *offers);

/* What a request to the provider is about. In a request for the offers, `rounds` may have only a
 * game and a currency. */
struct rounds_order {
    const struct free_rounds *rounds;
    const struct offer *offer; /* to issue */
    uint64_t end_ms;           /* to issue, with `has_full_days` */
    struct slice cursor;       /* to find: empty, or that of the last reply */
};

/* What a provider's response proves about a set of free rounds. The order matters: from
 * FOUND_ISSUED on, the provider has a record of the set. */
enum finding {
    FOUND_UNKNOWN, /* the response proves nothing */
    FOUND_REFUSED, /* the request had no effect */
    FOUND_ABSENT,  /* the provider has no such rounds at this moment */
    FOUND_ISSUED,
    FOUND_ENDED,     /* issued, and too late to cancel */
    FOUND_CANCELLED, /* the rounds exist, but cannot be played */
    FOUND_FAILED,    /* the provider accepted the request, but will never issue the rounds */
    FOUND_STALLED,   /* issued, but not cancellable until the provider has recovered the rounds */
};

/* Borrows from the response. */
struct rounds_reply {
    enum finding finding;
    struct slice provider_id; /* optional */
    struct slice cursor;      /* with FOUND_ABSENT: there is another page */
};

struct rounds_call {
    provider_request_fn *request;
    /* `body` may be NULL. For FOUND_UNKNOWN, the caller takes most 4xx statuses as refusals. */
    struct rounds_reply (*read)(const struct free_rounds *rounds, int status,
                                const struct value *body);
};

/* Whether a request to issue may be repeated after an attempt with an unknown outcome. */
enum repetition {
    REPEAT_NEVER,     /* the provider would make a second set */
    REPEAT_IF_ABSENT, /* only once that attempt is over, and `find` reports FOUND_ABSENT */
    REPEAT_FREELY,    /* the provider promises to issue each reference only once */
};

struct issuer {
    enum repetition repetition;
    bool pays_by_grant, wins_lack_reference; /* as in struct free_rounds_terms */
    bool finds_by_own_id;                    /* `find` and `cancel` need the provider's id */
    bool never_expires; /* unclaimed rounds never expire, so they could outlast any bonus */
    bool limits_offers; /* the provider allows few requests for offers, so they are cached */
    bool has_full_days; /* some games' rounds must end at midnight: see GAME_FULL_DAYS */
    bool may_fail;      /* `find` can give FOUND_FAILED */
    uint32_t expires_s_min;
    /* Optional: whether the provider can take this stake under an offer that allows any. */
    bool (*takes_bet)(struct decimal bet);

    /* The request for a game's stakes. read_offers returns false if the response is no such
     * list. */
    provider_request_fn *offers;
    bool (*read_offers)(const struct free_rounds *rounds, const struct value *body,
                        struct offers *offers);

    struct rounds_call find; /* optional */
    struct rounds_call issue, cancel;
};

constexpr int ROUNDS_REFERENCE_LEN = 35;

/* Florin's name for a set of free rounds at the provider: "fr-" and 32 hex digits. The name is a
 * hash of the id and the player, so it is the same after a restore, and differs between players. */
struct slice rounds_reference(struct slice id, struct slice player,
                              char out[static ROUNDS_REFERENCE_LEN + 1]);
bool is_rounds_reference(struct slice text);

#endif
