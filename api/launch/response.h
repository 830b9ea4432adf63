/* Reads a provider's responses, which are not trusted to be well formed. Pure; any thread.
 *
 * A function that can fail returns 0, or -1 with a fault. The fault may be logged, and a response
 * may echo a credential, so the fault quotes only the response's status and error code. */
#ifndef FLORIN_LAUNCH_RESPONSE_H
#define FLORIN_LAUNCH_RESPONSE_H

#include "api/dialect/launcher.h"
#include "statemachine/base/report.h"

/* All zero before its first use. */
struct provider_response {
    int status; /* 0: none arrived */
    struct bytes body;
    struct tree tree;
};

void response_release(struct provider_response *r);

/* Fills r->tree with at most `values_max` values. Fails unless the response is a success in JSON.
 */
[[nodiscard]] int response_parse(const struct launcher *launcher, struct provider_response *r,
                                 unsigned values_max, struct fault *fault);

/* Appends the URL of the launched game. `base` is the provider's launch_url. The game's URL must be
 * https, unless `base` is plain http too. */
[[nodiscard]] int response_game_url(const struct launcher *launcher,
                                    const struct provider_response *r, struct slice base,
                                    struct bytes *url, struct fault *fault);

constexpr int ACCESS_TOKEN_MAX = 2048;

/* Copies the access token from the response to a login. The token has only visible ASCII
 * characters, so it is safe in a header. */
[[nodiscard]] int response_access_token(const struct launcher *launcher,
                                        const struct provider_response *r,
                                        char token[static ACCESS_TOKEN_MAX + 1],
                                        struct fault *fault);

/* The progress through a game list. All zero before the first page; the caller releases `cursor`.
 */
struct list_position {
    unsigned pages_read;
    bool is_complete;
    struct bytes cursor; /* of the next page, with a final NUL */
};

/* Adds one page of the game list, and advances the position. */
[[nodiscard]] int response_games(const struct launcher *launcher, const struct provider_response *r,
                                 struct game_list *games, struct list_position *position,
                                 struct fault *fault);

#endif
