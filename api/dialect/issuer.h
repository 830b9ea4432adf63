/* The interface for a dialect's calls that issue free rounds. Like a launcher, an issuer builds
 * requests and reads parsed responses, keeps no state, and runs on any thread. */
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

/* Starts as zero but for the scale, and ends with offers_release. */
struct offers {
    uint8_t scale; /* of the currency */
    unsigned count;
    unsigned left_out; /* stakes of the provider's list that Florin cannot offer */
    struct offer *items;
};

/* Reads a JSON number or string without trailing zeros. False unless it is an amount above zero. */
bool offer_read_amount(const struct value *value, struct decimal *amount);
/* Leaves out, and counts, an offer without a key, one that is finer than the currency, and any past
 * the limit. */
void offers_add(struct offers *offers, struct offer offer, const struct value *key,
                const struct value *denomination);
void offers_release(struct offers *offers);

/* What a request is about. For the offers, `rounds` has only a game and a currency. */
struct rounds_order {
    const struct free_rounds *rounds;
    const struct offer *offer; /* to issue */
    uint64_t end_ms;           /* to issue, with `has_full_days` */
    struct slice cursor;       /* to find: empty, or that of the last reply */
};

enum finding {
    FOUND_UNKNOWN, /* the response proves nothing */
    FOUND_REFUSED, /* the request had no effect */
    FOUND_ABSENT,  /* the provider has no such rounds at this moment */
    FOUND_ISSUED,
    FOUND_ENDED,     /* issued, and too late to cancel */
    FOUND_CANCELLED, /* they exist, and cannot be played */
    FOUND_FAILED,    /* the provider took the request, and has failed for good to issue them */
    FOUND_STALLED,   /* issued, and cannot be cancelled until the provider has recovered them */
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

/* When a request to issue may be sent again, after one whose outcome is unknown. */
enum repetition {
    REPEAT_NEVER,     /* the provider would make a second set */
    REPEAT_IF_ABSENT, /* the reference is its key: once that request is over, and `find` agrees */
    REPEAT_FREELY,    /* it promises to issue a reference once */
};

struct issuer {
    enum repetition repetition;
    bool pays_by_grant, wins_lack_reference; /* as in struct free_rounds_terms */
    bool finds_by_own_id;                    /* `find` and `cancel` need the provider's id */
    bool never_expires;                      /* until claimed, so they could outlast any bonus */
    bool limits_offers; /* it allows few requests for them, so they are cached */
    bool has_full_days; /* some games' rounds must end at midnight: see GAME_FULL_DAYS */
    bool may_fail;      /* `find` can give FOUND_FAILED */
    uint32_t expires_s_min;
    bool (*takes_bet)(struct decimal bet); /* optional: limits an offer of any stake */

    /* read_offers returns false if the response is no such list. */
    provider_request_fn *offers;
    bool (*read_offers)(const struct free_rounds *rounds, const struct value *body,
                        struct offers *offers);

    struct rounds_call find; /* optional */
    struct rounds_call issue, cancel;
};

enum { ROUNDS_REFERENCE_LEN = 35 };

/* "fr-" and 32 hex digits. It is the same after a restore, and differs between players. */
struct slice rounds_reference(struct slice id, struct slice player,
                              char out[static ROUNDS_REFERENCE_LEN + 1]);
bool is_rounds_reference(struct slice text);

#endif
