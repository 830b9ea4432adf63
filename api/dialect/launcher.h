/* The interface for a dialect's calls to its provider: launching a game and listing the games.
 *
 * A launcher builds requests and picks values out of parsed responses; api/launch/ does the rest.
 * Its functions keep no state, never block, and run on any thread. */
#ifndef FLORIN_DIALECT_LAUNCHER_H
#define FLORIN_DIALECT_LAUNCHER_H

#include "api/dialect/crypto.h"
#include "api/dialect/game_list.h"
#include "statemachine/base/id.h"
#include "statemachine/types/dialect/settings.h"

/* The launch that the platform asks for. Texts are printable UTF-8, and empty if absent. */
struct launch {
    struct slice game, table, currency;
    struct slice player, token; /* a demo sends neither */
    struct slice language;      /* such as "en" or "pt-BR"; a launch always has one */
    struct slice country, ip;
    struct slice return_url, deposit_url;
    struct slice first_name, last_name, nickname;
    bool mobile, demo;
};

/* One HTTP request to a provider. api/launch/upstream.c fills in the inputs, with the secrets
 * decrypted, and releases everything after the call. */
struct provider_request {
    const struct launch *launch; /* for a launch, and for a game's tables */
    unsigned page;               /* of the game list, from 1 */
    const char *cursor;          /* after the first page: what next_page returned */

    const struct rounds_order *order; /* for free rounds: see issuer.h */

    struct slice merchant_id;
    /* The key of the provider's wallet calls, if Florin signs its own calls with it too. */
    const struct dialect_key *key;
    char nonce[33]; /* random hex, new for each request */
    char id[ID_MAX + 1];
    char secret[DIALECT_KEY_MAX], list_secret[DIALECT_KEY_MAX];

    /* The launcher fills in the rest. A request without a body is a GET, unless `deletes` is
     * set. */
    struct bytes url; /* starts as the base URL, without a final slash */
    struct bytes body, headers;
    struct writer w;      /* writes JSON to `body` */
    const char *password; /* for Basic authentication as `id`, or NULL */
    bool deletes;         /* the method is DELETE */
};

/* Appends to the URL: `path` as it is, and then `escaped` (may be NULL), encoded as in a form. */
void provider_request_path(struct provider_request *r, const char *path, const char *escaped);
/* Appends one segment of a path, with percent-encoding. */
void provider_request_segment(struct provider_request *r, const char *segment);
void provider_request_header(struct provider_request *r, const char *name, struct slice value);

/* The number of characters in valid UTF-8. */
size_t launch_characters(struct slice text);

typedef void provider_request_fn(struct provider_request *r);

struct launcher {
    /* The names of the settings LAUNCH_ID to LAUNCH_LIST_SECRET; NULL for each that is not used. */
    const char *id_name, *secret_name, *list_secret_name;
    bool id_is_number;
    bool secret_is_rsa_key;
    bool signs_with_wallet_key;
    bool base_is_origin; /* launch_url has no path, and a game's URL may be relative to it */
    bool needs_location; /* a launch must have `country` and `ip` */
    bool needs_country;  /* a launch must have `country`, unless it is a demo */
    bool takes_table;    /* a launch may name a table, although `tables` is NULL */
    bool has_demo;
    unsigned player_chars_max; /* 0: any player's id fits */
    unsigned page_pause_ms;    /* between two requests for the game list */

    /* Optional: asks for an access token, which every other request then carries as a Bearer token.
     * A node keeps the token until the provider answers 401. The node then logs in again and
     * repeats the request. */
    provider_request_fn *log_in;
    const char *token_member; /* of the response */

    provider_request_fn *launch;
    const char *url_member; /* of the response */

    provider_request_fn *list;
    /* Adds a page's games. Returns the number of pages, or -1 if the response is no game list. */
    int (*read_games)(const struct value *response, struct game_list *games);
    /* Optional, for a provider that links its pages instead of counting them: the query string of
     * the next page, or empty after the last page. */
    struct slice (*next_page)(const struct value *response);

    /* Optional. write_tables fills an open list with {id, name, open}, and returns 0 or -1. */
    provider_request_fn *tables;
    int (*write_tables)(const struct value *response, struct writer *w);

    const struct issuer *issuer; /* of free rounds, or NULL */

    /* Finds the provider's code in an error response, or returns NULL. `response` may be NULL. The
     * code is shown and logged, so it must not come from a member that can quote a credential. */
    const struct value *(*error_code)(const struct value *response);
};

#endif
