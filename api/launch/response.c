/* Reads a provider's responses, which are not trusted to be well formed.
 *
 * What a provider sends ends up in a player's browser, in Florin's next request or in the log, so
 * each value is checked for that use. A game's URL must be a web URL, and has its unsafe characters
 * percent-encoded, but may name any host. An error code is quoted only if it is plain text of at
 * most 40 characters, which is too short for a session's token. A redirect is an error.
 *
 * A game list that exceeds a limit fails instead of being cut short. So does a list whose games all
 * lack a usable id, because an empty list would otherwise replace a good one. A list that the
 * provider itself sends empty is accepted. */
#include "api/launch/response.h"

#include <ctype.h>

#include "api/codec/body.h"

constexpr int CODE_MAX = 40; /* too short for an error code to quote a session's token */
constexpr int PAGES_MAX = 1000;

void response_release(struct provider_response *r)
{
    tree_release(&r->tree);
    bytes_release(&r->body);
    *r = (struct provider_response){0};
}

static bool is_plain_code(struct slice code)
{
    for (size_t i = 0; i < code.len; i++) {
        if (!isalnum((unsigned char)code.base[i]) && strchr(" ._-", code.base[i]) == NULL) {
            return false;
        }
    }
    return code.len > 0 && code.len <= CODE_MAX;
}

int response_parse(const struct launcher *launcher, struct provider_response *r,
                   unsigned values_max, struct fault *fault)
{
    struct problem syntax; /* quotes nothing of the body */
    int parsed = body_parse_response(slice_of_bytes(&r->body), values_max, &r->tree, &syntax);
    char digits[24];

    if (r->status / 100 == 2) {
        return parsed == 0 ? 0
                           : fault_set(fault, "the response is not JSON of at most %u values (%s)",
                                       values_max, syntax.detail);
    }
    if (r->status / 100 == 3) {
        return fault_set(fault, "it answered with a redirect (HTTP %d); correct launch_url",
                         r->status);
    }
    struct slice code = value_as_text(launcher->error_code(r->tree.root), digits);

    return is_plain_code(code)
               ? fault_set(fault, "it answered HTTP %d (%.*s)", r->status, (int)code.len, code.base)
               : fault_set(fault, "it answered HTTP %d", r->status);
}

int response_game_url(const struct launcher *launcher, const struct provider_response *r,
                      struct slice base, struct bytes *url, struct fault *fault)
{
    static const char plain[] = "http://";
    struct slice given = value_text(value_get(r->tree.root, launcher->url_member));
    bool relative = launcher->base_is_origin && given.len > 0 && given.base[0] == '/';
    bool is_plain = given.len > strlen(plain) && memcmp(given.base, plain, strlen(plain)) == 0;

    if (relative) {
        bytes_append(url, base.base, base.len);
    }
    if ((relative || web_url_is_https(given) || (is_plain && !web_url_is_https(base))) &&
        web_url_append(url, given)) {
        return 0;
    }
    return fault_set(fault, "the response has no https URL of at most %d bytes in `%s`",
                     WEB_URL_MAX, launcher->url_member);
}

int response_access_token(const struct launcher *launcher, const struct provider_response *r,
                          char token[static ACCESS_TOKEN_MAX + 1], struct fault *fault)
{
    struct slice given = value_text(value_get(r->tree.root, launcher->token_member));
    size_t len = 0;

    while (len < given.len && isgraph((unsigned char)given.base[len])) {
        len++;
    }
    if (len == 0 || len < given.len || len > ACCESS_TOKEN_MAX) {
        return fault_set(fault, "the response has no token of at most %d characters in `%s`",
                         ACCESS_TOKEN_MAX, launcher->token_member);
    }
    memcpy(token, given.base, len);
    token[len] = '\0';
    return 0;
}

/* Stores the query of the next page, if there is one. Returns the number of pages that are known so
 * far, or -1 if the query is unusable. */
static int follow_link(struct slice query, struct list_position *position)
{
    if (query.len == 0) {
        return (int)position->pages_read;
    }
    bytes_clear(&position->cursor);
    if (!web_url_append(&position->cursor, query)) {
        return -1;
    }
    bytes_append_u8(&position->cursor, '\0');
    return (int)position->pages_read + 1;
}

int response_games(const struct launcher *launcher, const struct provider_response *r,
                   struct game_list *games, struct list_position *position, struct fault *fault)
{
    int n = launcher->read_games(r->tree.root, games);

    position->pages_read++;
    if (n >= 0 && launcher->next_page != NULL) {
        n = follow_link(launcher->next_page(r->tree.root), position);
    }
    if (n < 0 || (games->count == 0 && games->skipped > 0)) {
        return fault_set(fault, "the response is not a game list");
    }
    if (n > PAGES_MAX || games->overflows) {
        return fault_set(fault, "the list exceeds %d games, %d pages or %d MiB", GAMES_MAX,
                         PAGES_MAX, GAME_LIST_BYTES_MAX >> 20);
    }
    position->is_complete = position->pages_read >= (unsigned)n;
    return 0;
}
